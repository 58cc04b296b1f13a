import { generateKeyPairSync, sign } from "node:crypto";
import type { Timestamp } from "../../lib/clock.ts";
import { formatIsoTime } from "../../lib/iso-time.ts";

/* Builds certificates and CRLs with arbitrary dates, without spawning `openssl`. */

const ED25519 = Buffer.from("300506032b6570", "hex");
const COMMON_NAME = Buffer.from("0603550403", "hex");
const ONE = Buffer.from("020101", "hex");

function element(tag: number, ...parts: readonly Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const { length } = content;
  const size = length < 0x80 ? [length] : length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.from([tag, ...size]), content]);
}

function nameOf(commonName: string): Buffer {
  return element(0x30, element(0x31, element(0x30, COMMON_NAME, element(0x0c, Buffer.from(commonName)))));
}

/** From 2050 on, the year has four digits. */
function timeOf(time: Timestamp): Buffer {
  const text = formatIsoTime(time).replaceAll(/[-:T]/gu, "");
  return text < "2050" ? element(0x17, Buffer.from(text.slice(2))) : element(0x18, Buffer.from(text));
}

function signed(fields: (publicKey: Buffer) => readonly Buffer[]): Buffer {
  const { publicKey, privateKey } = generateKeyPairSync("ed25519");
  const body = element(0x30, ONE, ED25519, ...fields(publicKey.export({ type: "spki", format: "der" })));
  return element(0x30, body, ED25519, element(0x03, Buffer.of(0), sign(null, body, privateKey)));
}

/** Self-signed, in PEM. */
export function certificateWithDates(commonName: string, from: Timestamp, until: Timestamp): string {
  const name = nameOf(commonName);
  const der = signed((key) => [name, element(0x30, timeOf(from), timeOf(until)), name, key]);
  return `-----BEGIN CERTIFICATE-----\n${der.toString("base64").replaceAll(/.{64}(?!$)/gu, "$&\n")}\n-----END CERTIFICATE-----\n`;
}

/** Empty, in DER. */
export function crlWithDates(commonName: string, from: Timestamp, until: Timestamp): Buffer {
  return signed(() => [nameOf(commonName), timeOf(from), timeOf(until)]);
}
