import { tmpdir } from "node:os";
import { join } from "node:path";

// oxlint-disable-next-line import/no-default-export -- Jest takes a global set-up only as a default export.
export default function globalSetup(): void {
  // A child process that is given no store.path must not write into the developer's own state directory.
  process.env["XDG_STATE_HOME"] = join(tmpdir(), `sealwatch-test-state-${process.pid}`);
  delete process.env["STATE_DIRECTORY"];
}
