import { expect, it } from "@jest/globals";
import { Credentials } from "../../src/audit-log/activity/credentials.ts";
import { LoginNames } from "../../src/audit-log/activity/login-names.ts";
import { parseRequest } from "../../src/audit-log/activity/parse-request.ts";

const hash = (digit: string) => `hmac-sha256:${digit.repeat(64)}`;
const [ROOT, ISSUED] = [hash("a"), hash("b")];

const response = (path: string, token: string, auth: object | undefined, more = {}) => ({
  type: "response",
  auth,
  request: { operation: "update", path, client_token: token },
  ...more,
});

const byRoot = response("sys/policies/acl/a", ROOT, { accessor: hash("1"), display_name: "root", policies: ["root"] });

/** `logged` is what the server logs as the new token. */
function loginWithRoot(logged: string) {
  const auth = { client_token: logged, accessor: hash("2"), display_name: "shop", policies: ["shop"] };
  return response("auth/shop/login", ROOT, auth, { response: { auth } });
}

function callersOf(...entries) {
  const known = { credentials: new Credentials(), users: new LoginNames() };
  return entries.map((entry) => parseRequest(entry, "vault-0", 1000, known)?.caller);
}

it("does not credit a token's requests to a login that was sent with it, although OpenBao logs it as the new token", () => {
  expect(callersOf(byRoot, loginWithRoot(ROOT), byRoot)).toEqual(["root", "shop", "root"]);
  expect(callersOf(loginWithRoot(ROOT), byRoot)).toEqual(["shop", "root"]);
});

it("knows a token from its login if its first request is refused", () => {
  const refused = response("kv/a", ISSUED, undefined, { error: "permission denied" });

  expect(callersOf(loginWithRoot(ISSUED), refused)).toEqual(["shop", "shop"]);
});
