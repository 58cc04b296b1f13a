import { jest } from "@jest/globals";
import { describePlays } from "./slack-plays.ts";

jest.setTimeout(240_000);

describePlays("http");
