import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { rootCertificates } from "node:tls";
import { afterAll, describe, expect, test } from "vitest";
import { s3Connection } from "./s3-connection.ts";

const folder = mkdtempSync(join(tmpdir(), "sheaf-s3-connection-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** A file of the test's folder. */
function file(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

describe("the addressing style", () => {
  test("is that of the variable, of the profile, or the usual one of the endpoint", () => {
    const profile = { "s3.addressing_style": "virtual" };
    expect(s3Connection({}, {}).addressingStyle).toBe("auto");
    expect(s3Connection({}, profile).addressingStyle).toBe("virtual");
    const env = { SHEAF_S3_ADDRESSING_STYLE: "path" };
    expect(s3Connection(env, profile).addressingStyle).toBe("path");
  });

  test("that does not exist is an error that names its source", () => {
    expect(() => s3Connection({ SHEAF_S3_ADDRESSING_STYLE: "host" }, {})).toThrow(
      'SHEAF_S3_ADDRESSING_STYLE is "host"; it must be auto, path or virtual.',
    );
    expect(() => s3Connection({}, { "s3.addressing_style": "host" })).toThrow(
      'addressing_style in ~/.aws/config is "host"',
    );
  });
});

describe("the bundle of authorities", () => {
  const [first, second] = rootCertificates as [string, string];

  test("is that of the variable or of the profile, and may have text between the certificates", () => {
    const bundle = file("good.pem", `# one\r\n${first}\r\n# another\r\n${second}`);
    expect(s3Connection({}, {}).trust).toBeUndefined();
    expect(s3Connection({ AWS_CA_BUNDLE: "" }, {}).trust).toBeUndefined();
    expect(s3Connection({ AWS_CA_BUNDLE: bundle }, { ca_bundle: "absent" }).trust).toBeDefined();
    expect(s3Connection({}, { ca_bundle: bundle }).trust).toBeDefined();
  });

  test("that cannot be read is an error with the reason", () => {
    const absent = join(folder, "absent.pem");
    const trust = (AWS_CA_BUNDLE: string) => () => s3Connection({ AWS_CA_BUNDLE }, {});
    expect(trust(absent)).toThrow(
      `Cannot read the authorities in ${absent} (AWS_CA_BUNDLE): there is no such file.`,
    );
    expect(() => s3Connection({}, { ca_bundle: absent })).toThrow("(ca_bundle in ~/.aws/config)");
    mkdirSync(join(folder, "certs"));
    expect(trust(join(folder, "certs"))).toThrow("EISDIR");
    expect(trust(file("empty.pem", ""))).toThrow("it holds no certificate.");
    const torn = first.replace(/.{60}\n/, "\n");
    expect(trust(file("torn.pem", `${second}\n${torn}`))).toThrow("certificate 2 of 2 is damaged");
  });
});
