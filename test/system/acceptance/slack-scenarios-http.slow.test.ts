import { jest } from "@jest/globals";
import { describePlays } from "./slack-scenarios.ts";

jest.setTimeout(240_000);

describePlays("http");
