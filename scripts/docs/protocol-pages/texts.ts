/** The introductory text of the pages in docs/protocol. */

export const index = `# The Kafka protocol

This reference covers every API of Apache Kafka 4.4 with all its versions and fields, the error codes, and the record
formats. samsa implements the same protocol; see [the versions that it supports](../../COMPATIBILITY.md).

If you are new to the protocol, start with [message encoding](types.md) and [headers](headers.md). To inspect your own
client's traffic with the same descriptions, start samsa and open its console. [\`samsa decode\`](../guides/study/decode.md) annotates
captured bytes, and generated the examples on these pages.

Test a client with [\`--profile strict\`](../guides/testing/production.md). The default profile avoids the transient errors and the empty first responses
of a new Apache Kafka broker, which every client must handle.

| page | contents |
| --- | --- |
| [conversations](conversations.md) | the request flows for producing, consuming and authenticating |
| [rules](rules.md) | how clients and brokers behave: sequence numbers, fetch offsets and sessions, rebalances, transactions, index files |
| [exactly-once processing](exactly-once.md) | the loop of a transactional client, and its action after each error of each API |
| [share consumers](share-consumers.md) | the loop of a share group member, its shutdown, and its action after each error |
| [terms](terms.md) | a glossary: epoch, coordinator, high watermark and more |
| [types](types.md) | integers, strings, arrays, compact types, tagged fields |
| [headers](headers.md) | request and response headers |
| [record batches](record-batches.md) | the record format in messages and log files |
| [error codes](error-codes.md) | the meaning of each error, and how clients handle it |
| [metadata log](metadata-log.md) | the records of \`__cluster_metadata\` |
| [internal topics](internal-topics.md) | the records of \`__consumer_offsets\`, \`__transaction_state\` and others |
| [other data](other-data.md) | the embedded consumer protocol and some file formats |

On an API page, \`3+\` means version 3 and later, \`0-12\` means versions 0 to 12, and a field without a range is in every
version. Fields are listed in wire order. Indented fields belong to the array or struct above them.

\`npm run protocol\` generates these pages from the source code.

## APIs`

export const conversations = `# Conversations

The sequences of requests that Apache Kafka 4.4 clients and nodes send for common tasks. Every new connection starts with
[ApiVersions](api-versions.md).`

export const rules = `# Rules

The behavior of Apache Kafka 4.4 that the author of a client or a broker needs to know, beyond the fields. The tests in
\`test/oracle/rules\` have recorded responses or files from Apache Kafka for each rule. [Deviations](../deviations.md) lists
where samsa differs.`

export const terms = `# Terms

The Kafka terms that this reference uses.`

export const types = `# Message encoding

A client opens a TCP connection and sends requests over it. The broker responds in request order. A client can pipeline
requests: it does not have to wait for a response before it sends the next request. See the
[rules of connections](rules.md#connections).

Every request and response is a frame: an \`int32\` size, a [header](headers.md), and a body. The size excludes its own four
bytes.

## Types

Fixed-width numbers are big-endian.

| type | encoding |
| --- | --- |
| \`boolean\` | One byte: 0 is false, 1 is true. |
| \`int8\`, \`int16\`, \`int32\`, \`int64\` | 1, 2, 4 or 8 bytes, two's complement. |
| \`uint16\`, \`uint32\` | 2 or 4 bytes, unsigned. |
| \`float64\` | 8 bytes (IEEE 754). |
| \`uuid\` | 16 bytes, which Kafka displays as 22 characters of URL-safe Base64. All zeros means none. |
| \`string\` | An \`int16\` length in bytes, then UTF-8. Length -1 means null. |
| \`bytes\`, \`records\` | An \`int32\` length, then the bytes. Length -1 means null. |
| \`array\` | An \`int32\` element count, then the elements. Count -1 means null. |
| \`raw bytes\`, \`sequence\` | Bytes or elements without a prefix. An earlier field has their length or count. Only [record batches](record-batches.md) use these types. |
| \`struct\` | Its fields in order. A nullable struct starts with a marker byte: 1 if present, -1 if null. |
| unsigned varint | 7 bits per byte, least significant group first; the high bit indicates that another byte follows. 300 is \`ac 02\`. Compact lengths and tags use it, without zigzag encoding. |
| \`varint\`, \`varlong\` | An unsigned varint of the zigzag-encoded value. Zigzag encoding maps 0, -1, 1, -2, 2 to 0, 1, 2, 3, 4, which keeps small negative numbers short. |

## Compact types

Newer versions of each API are *flexible* (KIP-482). They encode the length of a \`string\`, \`bytes\`, \`records\` or \`array\`
as an unsigned varint of the length plus one. 0 means null, and 1 means empty.

| string | non-compact | compact |
| --- | --- | --- |
| \`orders\` | \`00 06 6f 72 64 65 72 73\` | \`07 6f 72 64 65 72 73\` |
| empty | \`00 00\` | \`01\` |
| null | \`ff ff\` | \`00\` |

## Tagged fields

In flexible versions, every struct and the message itself end with a section of tagged fields. It is usually empty, which
takes a single zero byte. Otherwise it contains the number of fields, followed by the tag, size in bytes and value of each.
The count, tags and sizes are unsigned varints. Write the fields in ascending order of their tags.

A tagged field is omitted when it has its default value, and receivers skip tags that they do not know. This lets Kafka add
fields without a new version. The field tables show them as \`tag 0\`, \`tag 1\` and so on in the versions column, and
state their defaults. The default of an array is empty, and that of a struct has the default in every field.

## Versions

Each API is versioned independently. A client sends [ApiVersions](api-versions.md) once per connection, and then uses the
highest version of each API that both sides support. The request header contains the version. The response uses the same
version, but does not state it.

Transactions are an exception: their API versions also depend on the cluster's [transaction version](rules.md#transaction-versions).
`

export const headers = `# Headers

Every frame consists of its size, a header and a body.

The header version is not transmitted. It is determined by the API and its version:

| body | request header | response header |
| --- | --- | --- |
| not [flexible](types.md#compact-types) | version 1 | version 0 |
| flexible | version 2, with tagged fields | version 1, with tagged fields |
| [ApiVersions](api-versions.md) | as above | always version 0 |

ApiVersions is an exception because the client must be able to parse the response before it knows which versions the broker
supports (KIP-511).

A response does not identify its API or version. The client matches it to a request by \`correlationId\`, and parses it in the
version of that request. Using the wrong header version shifts every field by one byte.`

export const recordBatches = `# Record batches

Records are always grouped in batches, which have the same format in [Produce](produce.md), in [Fetch](fetch.md) and in the
log files. The Produce page shows a batch byte by byte.

A batch has a 61-byte header followed by its records. In a compressed batch, everything after \`recordsCount\` is a single
compressed block. The checksum excludes \`baseOffset\` and \`partitionLeaderEpoch\`, so brokers can set them without reading
the records.

CRC-32C (Castagnoli, RFC 3720) is not the CRC-32 of zlib. Start with \`0xffffffff\`. For each byte, XOR it into the low 8 bits,
and then repeat 8 times: shift right by one bit, and XOR with \`0x82f63b78\` if the bit shifted out was 1. Finally, XOR with
\`0xffffffff\`. The ASCII text \`123456789\` gives \`0xe3069283\`.

A batch is never [compact](types.md#compact-types) and has no tagged fields. The types \`raw bytes\` and \`sequence\` have no prefix
of their own: the field before them has their length or count.

The rules explain [valid batches](rules.md#valid-batches), [sequence numbers](rules.md#sequence-numbers),
[empty batches](rules.md#empty-batches-and-gaps-after-compaction) and [partial batches](rules.md#size-limits-and-partial-batches).`

export const oldMessages = `## Before Kafka 0.11

Old log files can contain message sets in formats 0 and 1. Kafka 4 can read them, but does not accept new ones.`

export const controlRecords = `## Control records

A control batch, marked by bit 5 of \`attributes\`, contains records that Kafka writes for its own use. Clients skip them, but
they occupy offsets. The key identifies the record type. The key, and the value of a transaction marker, start with an
\`int16\` version.`

export const errors = `# Error codes

An error code is an \`int16\`, usually in a field named \`errorCode\`. 0 means success. A response can have a top-level error
as well as errors for individual topics or partitions.

Any request can return UNKNOWN_SERVER_ERROR (-1), INVALID_REQUEST (42) and UNSUPPORTED_VERSION (35). Apache Kafka clients
automatically retry a *retriable* error until their timeout expires.

In a transaction, the right action also depends on the API. Follow [the table for transactions](exactly-once.md#errors) instead of
the client behavior on this page.`

export const metadataLog = `# The metadata log

The controllers record the cluster metadata (topics, partitions, brokers, configs and users) in partition 0 of
\`__cluster_metadata\`, which every broker replicates. Replaying these records yields the current state of the cluster.

The records have no key. The value starts with three unsigned varints: the frame version (1), the record type and the record
version. The fields follow, and are always [compact](types.md#compact-types).`

export const internalTopics = `# Internal topics

Coordinators store their state in compacted topics: the latest record for each key applies, and a tombstone deletes the key.

The key starts with the record type and the value with its version, each as an \`int16\`. The fields follow.`

export const groups = `## Groups: \`__consumer_offsets\`

Groups of every type, and their committed offsets.`

export const transactions = `## Transactions: \`__transaction_state\``

export const shareState = `## Share groups: \`__share_group_state\`

The per-record delivery state of share groups.`

export const tieredStorage = `## Tiered storage: \`__remote_log_metadata\`

The metadata of the segments that brokers have copied to tiered storage. These records have no key. The value starts with
the record type and version as unsigned varints.`

export const otherData = `# Other data

Some fields and files contain structures that are encoded with the same [types](types.md).`

export const embedded = `## In fields

Each structure is preceded by its version as an \`int16\`.`

export const files = `## In files

The [rules](rules.md#log-files) describe the other files of a partition, including the layouts of its indexes.`
