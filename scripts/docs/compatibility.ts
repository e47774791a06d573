import { readFileSync } from 'node:fs'
import { startBroker } from '../../src/index.ts'
import { ApiKey, apiName } from '../../src/protocol/api-keys.ts'
import { readAdvertised } from '../../test/support/requests/advertised.ts'
import { WireClient } from '../../test/support/wire-client.ts'
import { kafkaSuiteSection } from './kafka-suite.ts'

interface Client {
  readonly name: string
  /** The version, or the file that pins it. */
  readonly version:
    | string
    | { readonly lock: string; readonly package: string }
    | { readonly requirements: string; readonly package: string }
    | { readonly goMod: string; readonly module: string }
  /** The folder of this client's tests. */
  readonly tests: string
  readonly run: string
}

interface AdvertisedVersions {
  readonly apiKey: number
  readonly minVersion: number
  readonly maxVersion: number
}

function versionOf({ version }: Client): string {
  if (typeof version === 'string') return version
  if ('lock' in version) {
    const { packages } = JSON.parse(readFileSync(version.lock, 'utf8'))
    return packages[`node_modules/${version.package}`].version
  }
  if ('goMod' in version) {
    const required = readFileSync(version.goMod, 'utf8')
    return required.match(new RegExp(`^\\s+${version.module} v(\\S+)$`, 'm'))![1]!
  }
  const pinned = readFileSync(version.requirements, 'utf8')
  return pinned.match(new RegExp(`^${version.package}(?:\\[.*\\])?==(.+)$`, 'm'))![1]!
}

/** Returns the version ranges that a broker advertises, by API key. */
async function advertised(): Promise<Map<number, string>> {
  await using broker = await startBroker()
  const client = WireClient.to(broker.bootstrapServers)
  const result = await client.send(ApiKey.ApiVersions, 3, {
    clientSoftwareName: 'samsa',
    clientSoftwareVersion: '1',
  })
  client.close()
  if (result.kind !== 'response') throw new Error(`ApiVersions: ${result.kind}`)
  const apis = result.body.apiKeys as AdvertisedVersions[]
  return new Map(apis.map((api) => [api.apiKey, `${api.minVersion}-${api.maxVersion}`]))
}

/** Renders COMPATIBILITY.md. The working directory must be the project root. */
export async function compatibility(): Promise<string> {
  const ours = await advertised()
  const theirs = await readAdvertised()
  const apis = theirs.map(
    ({ apiKey, minVersion, maxVersion }) =>
      `| ${apiName(apiKey)} | ${apiKey} | ${ours.get(apiKey)} | ${minVersion}-${maxVersion} |`,
  )
  const clients = JSON.parse(readFileSync('test/compat/clients.json', 'utf8')) as Client[]
  const rows = clients.map(
    (client) => `| ${client.name} | ${versionOf(client)} | \`${client.tests}\` | ${client.run} |`,
  )
  return `# Compatibility

This page lists the APIs that samsa supports and the clients that it is tested with. \`npm run compatibility\` generates it
from a running broker, \`test/compat/clients.json\` and the recorded results of Apache Kafka's tests.

${kafkaSuiteSection()}
## APIs

These are the versions that the broker advertises in ApiVersions. The tests compare each of them with Apache Kafka 4.4.0,
field by field (\`test/oracle\`). [Deviations](docs/deviations.md) lists the deliberate differences.

| API | key | samsa | Apache Kafka 4.4.0 |
| --- | ---: | --- | --- |
${apis.join('\n')}

## Clients

The tests run each client unmodified. \`npm test -- FOLDER\` runs the tests of one client.

| client | version | folder | tested features |
| --- | --- | --- | --- |
${rows.join('\n')}

## Commands on other clusters

The commands for any Kafka cluster, including \`samsa clone\`, are tested against these systems:

| system | tested against | limits |
| --- | --- | --- |
| Apache Kafka 4.4 | The real system | |
| Apache Kafka 3.9 with ZooKeeper | The real system, through each of two brokers | |
| Apache Kafka 2.8 | samsa with \`--as-version 2.8\` | |
| Redpanda before 25.3 | samsa with the API versions of Kafka 2.8, lowered further to resemble Redpanda's | |
| Azure Event Hubs | samsa with about the API versions of Kafka 1.0, which clients report for it | The log end offset is unknown. A new topic needs \`--partitions\` and \`--replicas\`. samsa cannot change configs. |
| Amazon MSK IAM | samsa's own IAM listener | Credentials come only from environment variables. |
| OAuth client credentials | A local token endpoint | |
| Karapace's schema registry | The real system (June 2026) | |
| Redpanda's schema registry | A proxy with only the routes of release 24.3 | |

## Other tools

These UIs and exporters were tested with one and three brokers. The listed limits also occur with Apache Kafka.

| tool | tested | limits |
| --- | --- | --- |
| Redpanda Console 3.2.2 | Its backend API, including schemas | Omits KIP-848 and share groups. |
| Kafdrop 4.2.1-SNAPSHOT | Its pages, without Avro and Protobuf decoding | Shows an error after it adds a message. |
| kafbat UI (July 2026) | Only its admin layer and registry requests | |
| kafka_exporter (January 2026) | Topic, group and lag metrics | Needs \`--concurrent.enable\` for complete scrapes. Reports 0 members for KIP-848 and share groups. |

samsa has no REST proxy of its own. That of [Karapace](https://github.com/Aiven-Open/karapace) (June 2026) works with samsa and its schema registry:
producing, consuming and committing were tested with JSON, binary, Avro and JSON Schema, but not with Protobuf.

## Old clients

Clients older than Apache Kafka 2.1 may use API versions that Apache Kafka 4 removed (KIP-896), and the oldest send
message sets instead of record batches. This setting enables those versions, as Apache Kafka 3.9 served them:

\`\`\`sh
samsa start --set samsa.legacy.api.versions.enable=true
\`\`\`

samsa stores message sets as record batches, and down-converts batches for these clients.

The setting also lets librdkafka before 2.6.1, as in Debian 12's kcat, authenticate with SCRAM. It repeats its nonce in the final
message, which Apache Kafka 3.9 accepts and 4 rejects.
`
}
