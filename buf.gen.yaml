# What `npm run proto` makes of the .proto files: TypeScript without a dependency on gRPC itself.
#
# ts-proto and not protobuf-es, measured over @grpc/grpc-js 1.14, one core, microseconds to
# encode + decode (ts-proto 2.18 | protobuf-es 2.17):
#
#     ping, 24 bytes                               1.5 |   1.8
#     assignment of a map task, 145 bytes          3.8 |   6.1
#     result of a map task with 1,000 regions    326   | 169       once per task; the rest is the traffic
#     chunk of 256 KiB                           102   |  96       both copy once, to encode
#     assignments echoed over one stream       23,700  | 19,900 a second
#
# It also reads 64-bit integers as numbers and refuses those that no number holds; the other has
# bigints, which would have to be converted at every field.
version: v2
plugins:
  - local: protoc-gen-ts_proto
    out: .
    opt:
      - env=both # bytes are Uint8Arrays, and decoding copies none
      - importSuffix=.ts
      - forceLong=number
      - oneof=unions-value
      - enumsAsLiterals=true
      - removeEnumPrefix=true
      - outputServices=generic-definitions
      - outputJsonMethods=false
      - outputPartialMethods=false
      - useMapType=true # a key may be "__proto__"
