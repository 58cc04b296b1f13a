import { z } from "zod";
import { camel, enveloped, escapePath, type Endpoint, type Parsed } from "../endpoint.ts";

const Metadata = z
  .record(z.string(), z.string())
  .nullish()
  .transform((fields): ReadonlyMap<string, string> => new Map(Object.entries(fields ?? {})));

const Names = z
  .array(z.string())
  .nullish()
  .transform((names): readonly string[] => names ?? []);

const NAMED = { id: z.string(), name: z.string(), metadata: Metadata };

const Alias = z.object({ ...NAMED, mount_accessor: z.string(), custom_metadata: Metadata }).transform(camel);

const Entity = z
  .object({
    ...NAMED,
    disabled: z.boolean().default(false),
    aliases: z
      .array(Alias)
      .nullish()
      .transform((aliases) => aliases ?? []),
    /** This includes the groups that contain the entity's groups. */
    group_ids: Names,
  })
  .transform(camel);
export type Entity = Parsed<typeof Entity>;

const Group = z.object({ ...NAMED, policies: Names });
export type Group = Parsed<typeof Group>;

/** `GET identity/entity/id/<id>` (`read`). */
export function entityById(id: string): Endpoint<Entity> {
  return { path: `identity/entity/id/${escapePath(id)}`, token: "read", response: enveloped(Entity) };
}

/** `GET identity/group/id/<id>` (`read`). */
export function groupById(id: string): Endpoint<Group> {
  return { path: `identity/group/id/${escapePath(id)}`, token: "read", response: enveloped(Group) };
}
