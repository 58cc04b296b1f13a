/** Displayed wherever a drill is started, shown or approved. */
export const DRILL_WARNING = "A drill's calls are real: they change the cluster.";
