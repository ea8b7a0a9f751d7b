/**
 * The standard reflection service of gRPC, which tells tools such as `grpcurl` what can be called.
 * Some tools still ask for version v1alpha first, so both versions are served; their messages are
 * the same. Every role may call it.
 *
 * We do not use the package @grpc/reflection, because it parses .proto files at run time. Here the
 * descriptors are part of the generated code, and are loaded at the first call.
 */

import type { DescFile, FileRegistry } from "@bufbuild/protobuf";
import { status } from "@grpc/grpc-js";
import { contract } from "../contract.ts";
import {
  ServerReflectionDefinition,
  ServerReflectionRequest,
  ServerReflectionResponse,
} from "../generated/grpc/reflection/v1/reflection.ts";
import * as alpha from "../generated/grpc/reflection/v1alpha/reflection.ts";
import { ROLES } from "../security/role.ts";
import { type Service, service } from "../server/serve.ts";
import { messageCodec } from "../wire/message-codec.ts";

const CODECS = {
  request: messageCodec<ServerReflectionRequest, ServerReflectionRequest>(
    ServerReflectionRequest,
    (it) => it,
    (it) => it,
  ),
  answer: messageCodec<ServerReflectionResponse, ServerReflectionResponse>(
    ServerReflectionResponse,
    (it) => it,
    (it) => it,
  ),
};

export const reflectionService = contract(ServerReflectionDefinition, ROLES, {
  serverReflectionInfo: CODECS,
});
export const alphaReflectionService = contract(alpha.ServerReflectionDefinition, ROLES, {
  serverReflectionInfo: CODECS,
});

/** Both versions, for a server that also has the given services. */
export function reflectionServices(others: readonly Service[]): Service[] {
  const names = [
    ...others.map(({ contract }) => contract.service),
    reflectionService.service,
    alphaReflectionService.service,
  ].sort();
  async function* serverReflectionInfo(
    requests: AsyncIterable<ServerReflectionRequest>,
  ): AsyncGenerator<ServerReflectionResponse> {
    const files = await loadFiles();
    for await (const request of requests) {
      const { host } = request;
      const messageResponse = answer(request, names, files);
      yield { validHost: host, originalRequest: request, messageResponse };
    }
  }
  return [
    service(reflectionService, { serverReflectionInfo }),
    service(alphaReflectionService, { serverReflectionInfo }),
  ];
}

type Answer = ServerReflectionResponse["messageResponse"];

function answer(
  { messageRequest }: ServerReflectionRequest,
  names: readonly string[],
  files: Files,
): Answer {
  switch (messageRequest?.$case) {
    case "listServices":
      return {
        $case: "listServicesResponse",
        value: { service: names.map((name) => ({ name })) },
      };
    case "fileByFilename":
      return fileAnswer(files.registry.getFile(messageRequest.value), files);
    case "fileContainingSymbol":
      return fileAnswer(fileOf(messageRequest.value, files.registry), files);
    case "fileContainingExtension":
      return refuse(status.NOT_FOUND, "There are no extensions here.");
    case "allExtensionNumbersOfType":
      return {
        $case: "allExtensionNumbersResponse",
        value: { baseTypeName: messageRequest.value, extensionNumber: [] },
      };
    case undefined:
      return refuse(status.INVALID_ARGUMENT, "The request is empty.");
  }
}

/** The file of a service, message or enum, or of a method of a service. */
function fileOf(symbol: string, registry: FileRegistry): DescFile | undefined {
  const found = registry.get(symbol) ?? registry.get(symbol.slice(0, symbol.lastIndexOf(".")));
  return found?.file;
}

/** A file with all files that it imports, directly or not. */
function fileAnswer(file: DescFile | undefined, files: Files): Answer {
  if (file === undefined)
    return refuse(status.NOT_FOUND, "There is no file or symbol of this name.");
  const included = new Set<DescFile>();
  const include = (added: DescFile): void => {
    if (included.has(added)) return;
    included.add(added);
    for (const dependency of added.dependencies) include(dependency);
  };
  include(file);
  const fileDescriptorProto = [...included].map((each) => files.bytesOf(each));
  return { $case: "fileDescriptorResponse", value: { fileDescriptorProto } };
}

function refuse(errorCode: number, errorMessage: string): Answer {
  return { $case: "errorResponse", value: { errorCode, errorMessage } };
}

interface Files {
  readonly registry: FileRegistry;
  bytesOf(file: DescFile): Uint8Array;
}

let loaded: Promise<Files> | undefined;

/** Loads the descriptors once, at the first call, because jobs do not need them. */
function loadFiles(): Promise<Files> {
  loaded ??= (async () => {
    const [{ createFileRegistry, fromBinary, toBinary }, wkt, { FILE_DESCRIPTOR_SET }] =
      await Promise.all([
        import("@bufbuild/protobuf"),
        import("@bufbuild/protobuf/wkt"),
        import("../generated/descriptors.ts"),
      ]);
    const bytes = Buffer.from(FILE_DESCRIPTOR_SET, "base64");
    const registry = createFileRegistry(fromBinary(wkt.FileDescriptorSetSchema, bytes));
    return { registry, bytesOf: ({ proto }) => toBinary(wkt.FileDescriptorProtoSchema, proto) };
  })();
  return loaded;
}
