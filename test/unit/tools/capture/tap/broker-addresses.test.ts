import { t } from '#tap'
import { seededRandom } from '../../../../../src/env/random.ts'
import { ApiKey } from '../../../../../src/protocol/api-keys.ts'
import { apis } from '../../../../../src/protocol/apis.ts'
import { encodeResponseFrame } from '../../../../../src/protocol/codec/headers.ts'
import {
  mayContainBrokerAddresses,
  parseRewritableResponse,
} from '../../../../../src/tools/capture/tap/broker-addresses.ts'
import { sampleMessage } from '../../../../support/harness/faults/sample-message.ts'
import { randomMessage } from '../../../../support/protocol/random-message.ts'

const apisWithAddresses = [...apis.values()].filter(({ key, request }) =>
  mayContainBrokerAddresses(key, request.versions.max),
)

t.test('recognizes every response that contains broker addresses', async (t) => {
  t.strictSame(apisWithAddresses.map(({ name }) => name).sort(), [
    'ApiVersions',
    'BeginQuorumEpoch',
    'DescribeCluster',
    'DescribeQuorum',
    'EndQuorumEpoch',
    'Fetch',
    'FetchSnapshot',
    'FindCoordinator',
    'Metadata',
    'Produce',
    'ShareAcknowledge',
    'ShareFetch',
    'UpdateRaftVoter',
    'Vote',
  ])
})

t.test('rewrites only the addresses', async (t) => {
  const random = seededRandom(11)
  for (const { key, name, response } of apisWithAddresses) {
    const { min, max } = response.versions
    for (let version = min; version <= max; version++) {
      for (let round = 0; round < 20; round++) {
        const body = randomMessage(response, version, random)
        const sent = Buffer.concat(encodeResponseFrame(response, version, 7, body))
        const parsed = parseRewritableResponse(sent.subarray(4), key, version)
        if (parsed === undefined) continue
        const same = Buffer.concat(parsed.encode())
        if (!same.equals(sent)) t.fail(`${name} v${version} is no longer the same`)
      }
      const body = sampleMessage(response, version)
      const frame = Buffer.concat(encodeResponseFrame(response, version, 7, body)).subarray(4)
      const parsed = parseRewritableResponse(frame, key, version)
      const addresses = parsed?.addresses ?? []
      for (const address of addresses) Object.assign(address, { host: 'here', port: 21_300 })
      const reparsed =
        parsed && parseRewritableResponse(Buffer.concat(parsed.encode()).subarray(4), key, version)
      t.strictSame(
        reparsed?.addresses.map(({ host, port }) => `${host}:${port}`),
        parsed && addresses.map(() => 'here:21300'),
        `${name} v${version}`,
      )
    }
  }
})

t.test('caps advertised API versions at those that the tap can decode', async (t) => {
  const { response } = apis.get(ApiKey.ApiVersions)!
  const parseVersions = (apiKeys: object[]) => {
    const frame = Buffer.concat(encodeResponseFrame(response, 4, 7, { errorCode: 0, apiKeys }))
    return parseRewritableResponse(frame.subarray(4), ApiKey.ApiVersions, 4)
  }
  t.equal(parseVersions([{ apiKey: ApiKey.Metadata, minVersion: 0, maxVersion: 13 }]), undefined)
  const narrowed = parseVersions([
    { apiKey: ApiKey.Metadata, minVersion: 0, maxVersion: 99 },
    { apiKey: ApiKey.Heartbeat, minVersion: 0, maxVersion: 99 },
    { apiKey: 999, minVersion: 0, maxVersion: 5 },
  ])
  const versions = Buffer.concat(narrowed!.encode()).toString('hex')
  t.match(versions, /00030000000d/)
  t.match(versions, /000c00000063/)
  t.match(versions, /03e700000005/)
})
