import { describe, expect, it } from "@jest/globals";
import { updateDeviceCounters, idleDevices, type AuditDevices } from "../../../src/diagnosis/facts/audit.ts";
import type { AuditDevice } from "../../../src/vault/endpoints/audit.ts";

const FILES: readonly AuditDevice[] = [
  { path: "file-a/", type: "file" },
  { path: "sub/pipe/", type: "file" },
];

type Page = { readonly "file-a"?: number; readonly pipe?: number; readonly failures?: number };

/** Polls a leader again and again, ten seconds apart, as its metrics say what each device wrote. */
function pollRepeatedly(
  pages: readonly Page[],
  listed = FILES,
  leaderAt: (poll: number) => string = () => "vault-0",
): AuditDevices {
  const names = {
    "file-a": "audit_file_a__log_request_count",
    pipe: "audit_sub_pipe__log_request_count",
    failures: "audit_sink_failure",
  } as const;
  return pages.reduce<AuditDevices | undefined>((before, page, poll) => {
    const samples = Object.entries(page).map(([key, value]) => ({ name: names[key as keyof Page], labels: {}, value }));
    return updateDeviceCounters({ leader: leaderAt(poll), listed, samples, at: poll * 10_000 }, before);
  }, undefined) as AuditDevices;
}

describe("what the audit devices write", () => {
  it.each([
    {
      name: "none while all go on",
      pages: [
        { "file-a": 5, pipe: 5 },
        { "file-a": 90, pipe: 88 },
      ],
      idle: [],
    },
    {
      name: "none while nothing is asked",
      pages: [
        { "file-a": 5, pipe: 3 },
        { "file-a": 5, pipe: 3 },
      ],
      idle: [],
    },
    {
      name: "one that stands still",
      pages: [
        { "file-a": 5, pipe: 5 },
        { "file-a": 15, pipe: 5 },
      ],
      idle: ["sub/pipe/"],
    },
    { name: "one that never wrote", pages: [{ "file-a": 5 }, { "file-a": 10 }, { "file-a": 15 }], idle: ["sub/pipe/"] },
    { name: "none that began late", pages: [{ "file-a": 5 }, { "file-a": 15, pipe: 3 }], idle: [] },
  ])("leaves out $name", ({ pages, idle }) => {
    expect(idleDevices(pollRepeatedly(pages))).toEqual(idle);
  });

  it("begins again with another leader, whose counters are its own", () => {
    const pages = [
      { "file-a": 500, pipe: 500 },
      { "file-a": 900, pipe: 4 },
    ];

    expect(idleDevices(pollRepeatedly(pages, FILES, (poll) => `vault-${poll}`))).toEqual([]);
  });

  it("says nothing of a device that is meant for some requests only, nor of two with one counter", () => {
    const pages = [
      { "file-a": 5, pipe: 5 },
      { "file-a": 50, pipe: 5 },
    ];
    const twin = { path: "sub-pipe/", type: "socket" };

    expect(idleDevices(pollRepeatedly(pages, [...FILES, twin]))).toEqual([]);
    expect(
      idleDevices(
        pollRepeatedly(
          pages,
          FILES.map((file) => ({ ...file, isPartial: true })),
        ),
      ),
    ).toEqual([]);
  });

  it("adds up what was lost, and forgets it when nothing more is lost", () => {
    const good = { "file-a": 5 };
    const bad = [good, { ...good, failures: 4 }, { ...good, failures: 10 }];

    expect(pollRepeatedly(bad).lost).toEqual({ count: 10, since: 10_000, until: 20_000 });
    expect(
      pollRepeatedly([...bad, ...Array.from({ length: 10 }, () => ({ ...good, failures: 10 }))]).lost,
    ).toBeUndefined();
  });
});
