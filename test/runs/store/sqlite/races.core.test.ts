import { describe } from "@jest/globals";
import { openSqliteStore } from "../../../../src/runs/store/sqlite/open.ts";
import { racesContract } from "../races.contract.ts";
import { temporaryFiles } from "./temporary-file.ts";

const temporaryFile = temporaryFiles();

describe("a file that several processes have open", () => {
  racesContract({
    make: () => ({ sqlite: temporaryFile() }),
    elapse: async () => {},
    open: (location) => openSqliteStore({ path: "sqlite" in location ? location.sqlite : "" }),
  });
});
