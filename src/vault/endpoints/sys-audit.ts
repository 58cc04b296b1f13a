import { z } from "zod";
import type { Endpoint } from "../endpoint.ts";

/** AuditDevice is one place where requests and answers are written before Vault answers. */
export type AuditDevice = {
  /** Where it is mounted, with a slash behind: `file/`. */
  readonly path: string;
  /** `file`, `socket`, `syslog` … */
  readonly type: string;
  /** Set when it is meant for some requests only (`filter`, `fallback`; Enterprise): then it may write nothing for long. */
  readonly isPartial?: true;
  /** Set when the `mode` of its file has an execute bit, with which Vault 1.21 does not open it. */
  readonly isExecutable?: true;
};

const Options = z.object({
  filter: z.string().optional(),
  fallback: z.string().optional(),
  mode: z.string().optional(),
});

/** `GET sys/audit` (token, `read` and `sudo`): the audit devices; their options, which may hold secrets, are not kept. */
export const sysAudit: Endpoint<readonly AuditDevice[]> = {
  path: "sys/audit",
  token: "read",
  // Vault repeats `data` at the top of this answer, among other keys.
  answer: z
    .object({ data: z.record(z.string(), z.object({ type: z.string(), options: Options.nullish() })) })
    .transform(({ data }) =>
      Object.entries(data).map(([path, { type, options }]) => {
        const isPartial = (options?.filter ?? "") !== "" || options?.fallback === "true";
        const isExecutable = type === "file" && /[1357]/u.test(options?.mode?.slice(-3) ?? "");
        return { path, type, ...(isPartial ? { isPartial } : {}), ...(isExecutable ? { isExecutable } : {}) };
      }),
    ),
};
