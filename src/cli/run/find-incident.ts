import type { IncidentDetails } from "../../incidents/incident.ts";
import { openFirst } from "../../incidents/listing.ts";
import type { RunAccess } from "./run-access.ts";

/** `name` is an incident, one of its runs, or a cluster for its open or latest incident. */
export async function findIncident(
  incidents: RunAccess["incidents"],
  name: string,
): Promise<IncidentDetails | undefined> {
  const listed = openFirst(await incidents.list()).find(({ id, cluster }) =>
    [id, cluster].some((each) => each.toLowerCase() === name.toLowerCase()),
  );
  // A name without a letter or digit, such as "..", could change the path of the request's URL.
  return /\w/u.test(name) ? await incidents.get(listed?.id ?? name) : undefined;
}
