/**
 * Creates the client of AWS's library. It is configured as AWS users expect: credentials, region,
 * endpoint and profile come from the AWS_* variables, from ~/.aws, or from the container or
 * machine. Smaller libraries do not support most of these sources. Loading the library takes a
 * tenth of a second, so each thread loads it at its first use of S3.
 *
 * What always holds: Sheaf itself never handles the credentials. The library reads them in each
 * process, and they are passed on to nothing else.
 */

import type { S3Client } from "@aws-sdk/client-s3";

/** The library, a client, and the endpoint of its requests. */
export interface S3Library {
  readonly sdk: typeof import("./s3-sdk.ts");
  readonly client: S3Client;
  /** The endpoint for messages, without a user name or password. */
  readonly endpoint: string;
}

/** Every signature contains a region. Endpoints other than Amazon's expect this region. */
const REGION_DEFAULT = "us-east-1";
const CONNECT_TIMEOUT_MS = 10_000;
/**
 * The connections of one thread: for read-ahead, for uploads, and for the many requests of a
 * commit.
 */
const CONNECTIONS_MAX = 64;

let library: Promise<S3Library> | undefined;

/** Returns this thread's SDK and client, and loads them at the first call. */
export function s3Library(): Promise<S3Library> {
  library ??= load();
  return library;
}

async function load(): Promise<S3Library> {
  // The library warns about versions of Node that it will not support in the future. Users of Sheaf
  // cannot do anything about that.
  process.env.AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED ??= "true";
  const sdk = await import("./s3-sdk.ts");
  // Imported late, because it needs `node:tls`, which takes each thread 5 ms to load.
  const { s3Connection } = await import("./s3-connection.ts");
  const { AWS_REGION, AWS_DEFAULT_REGION } = process.env;
  const region = AWS_REGION ?? AWS_DEFAULT_REGION;
  const { configFile } = await sdk.loadSharedConfigFiles();
  const profile = configFile[sdk.getProfileName({})] ?? {};
  const { addressingStyle, trust } = s3Connection(process.env, profile);
  const secured = trust === undefined ? {} : { secureContext: trust };
  const client = new sdk.S3Client({
    ...(region === undefined ? {} : { region }),
    // Sheaf does the retries, because the library does not retry when a body breaks off.
    maxAttempts: 1,
    // Servers other than Amazon's may refuse the newer checksums. The signature covers the SHA-256
    // of the body.
    requestChecksumCalculation: "WHEN_REQUIRED",
    responseChecksumValidation: "WHEN_REQUIRED",
    // This header would add a round trip to each part of an upload.
    expectContinueHeader: false,
    requestHandler: {
      connectionTimeout: CONNECT_TIMEOUT_MS,
      httpAgent: { keepAlive: true, maxSockets: CONNECTIONS_MAX },
      httpsAgent: { keepAlive: true, maxSockets: CONNECTIONS_MAX, ...secured },
    },
    // The service that issues credentials may be behind the same proxy, so it needs the same
    // trusted authorities.
    ...(trust !== undefined && {
      credentialDefaultProvider: (init: object) =>
        sdk.defaultProvider({ ...init, clientConfig: { requestHandler: { httpsAgent: secured } } }),
    }),
  });
  if (region === undefined) await defaultRegion(client);
  const endpoint = await client.config.serviceConfiguredEndpoint?.();
  // Endpoints other than Amazon's seldom have a host name for each bucket.
  const isPath = addressingStyle === "auto" ? endpoint !== undefined : addressingStyle === "path";
  client.config.forcePathStyle = isPath;
  return { sdk, client, endpoint: endpoint === undefined ? "Amazon S3" : shownUrl(endpoint) };
}

/** Uses the profile's region, or the default if it has none. */
async function defaultRegion(client: S3Client): Promise<void> {
  const region = await client.config.region().catch(() => REGION_DEFAULT);
  client.config.region = async () => region;
}

function shownUrl(endpoint: string): string {
  const url = URL.canParse(endpoint) ? new URL(endpoint) : undefined;
  return url === undefined ? "the endpoint of AWS_ENDPOINT_URL" : url.origin;
}
