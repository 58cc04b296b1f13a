/** The default of `slack.command`. */
export const DEFAULT_COMMAND = "/vault";
