// @tools tshark

import { t } from '#tap'
import type { Annotation } from '../../../src/tools/capture/annotate/annotation.ts'
import { contextOf } from '../../../src/tools/capture/annotate/context.ts'
import { expandAnnotations } from '../../../src/tools/capture/annotate/expand.ts'
import { annotateRequest, annotateResponse } from '../../../src/tools/capture/annotate/frame.ts'
import { type Pair, pairs } from '../../support/wire/frames.ts'
import { PACKET_HEADER, pcapngOf } from '../../support/wire/pcap.ts'
import { type DissectedField, type Dissection, dissect } from './dissection.ts'

const ROUNDS = 4
const SIZE_BYTES = 4

/**
 * Messages that Wireshark 4.0 misreads even when Apache Kafka's own classes encode them. test/golden has
 * Kafka's encoding of every version, which samsa decodes.
 */
const WIRESHARK_IS_WRONG: readonly [reason: string, messages: readonly string[]][] = [
  [
    'it reads the 4-byte length of a byte array as 2 bytes',
    [
      'JoinGroupRequest',
      'JoinGroupResponse',
      'SyncGroupRequest',
      'SyncGroupResponse',
      'DescribeGroupsResponse',
      'SaslAuthenticateRequest',
      'SaslAuthenticateResponse',
      'CreateDelegationTokenResponse',
      'DescribeDelegationTokenResponse',
      'RenewDelegationTokenRequest',
      'ExpireDelegationTokenRequest',
    ],
  ],
  [
    'it misparses nested arrays',
    [
      'CreateTopicsRequest',
      'CreatePartitionsRequest',
      'ElectLeadersRequest',
      'AlterPartitionReassignmentsRequest',
      'ListPartitionReassignmentsRequest',
      'DeleteAclsResponse',
    ],
  ],
  ['it omits throttleTimeMs', ['DeleteTopicsResponse']],
]
const misread = new Set(WIRESHARK_IS_WRONG.flatMap(([, messages]) => messages))

/** Wireshark's warnings for an unknown API or version, and for a missing request. */
const UNSUPPORTED = /unsupported_api_version|unknown_api_key|request_missing/
/** Bit fields and timestamps, some of which Wireshark displays incorrectly. Only their positions are compared. */
const POSITION_ONLY =
  /timestamp$|^kafka\.(batch_(codec|timestamp_type|transactional|control_batch))$/

/** Flattens a frame's annotations, with offsets relative to its packet. */
function flatten(annotations: readonly Annotation[], from: number): Annotation[] {
  return annotations.flatMap((each) => {
    const inside = each.inside?.offset === undefined ? undefined : each.inside
    const within = inside ? flatten(inside.annotations, from + inside.offset!) : []
    return [{ ...each, offset: from + each.offset }, ...within]
  })
}

/** Wireshark excludes the length prefix from some strings and byte arrays. */
function isSamePosition({ offset, length }: DissectedField, ours: Annotation): boolean {
  const isData = typeof ours.value === 'string' || Buffer.isBuffer(ours.value)
  return ours.offset === offset || (isData && Buffer.byteLength(ours.value) === length)
}

function isSameValue({ name, displayed }: DissectedField, { value }: Annotation): boolean {
  if (POSITION_ONLY.test(name)) return true
  if (value === null) return displayed === '[ Null ]'
  if (Buffer.isBuffer(value)) return displayed.replaceAll(':', '') === value.toString('hex')
  if (typeof value === 'string') return displayed === value
  return (
    BigInt.asUintN(32, BigInt(displayed)) === BigInt.asUintN(32, BigInt(value as number | bigint))
  )
}

/** Lists the fields on which Wireshark disagrees. */
function differences(pair: Pair, isRequest: boolean, { fields }: Dissection): string[] {
  const frame = (isRequest ? pair.request : pair.response).subarray(SIZE_BYTES)
  const { annotations } = isRequest
    ? annotateRequest(frame)
    : annotateResponse(frame, pair.api, pair.version)
  const ours = new Map<number, Annotation[]>()
  for (const each of flatten(
    expandAnnotations(annotations, contextOf()),
    PACKET_HEADER + SIZE_BYTES,
  )) {
    const end = each.offset + each.length
    ours.set(end, [...(ours.get(end) ?? []), each])
  }
  const isOurs = (field: DissectedField) =>
    // A tagged field that Wireshark does not know may have nested fields.
    (field.name === 'kafka.tagged_field_data' && ours.has(field.offset + field.length)) ||
    (ours.get(field.offset + field.length) ?? []).some(
      (each) => isSamePosition(field, each) && isSameValue(field, each),
    )
  return fields
    .filter(({ name }) => name !== 'kafka.len')
    .filter((field) => !isOurs(field))
    .map(
      ({ name, offset, length, displayed }) =>
        `${name} at ${offset}, ${length} bytes: ${displayed}`,
    )
}

t.test('Wireshark agrees on fields and values in every version that it supports', async (t) => {
  const all = [...pairs(ROUNDS)]
  const packets = dissect(
    pcapngOf(
      all.flatMap(({ request, response }, connection) => [
        { connection, isRequest: true, bytes: request },
        { connection, isRequest: false, bytes: response },
      ]),
    ),
  )
  t.equal(packets.length, 2 * all.length)
  const known = new Set<string>()
  const wrong: string[] = []
  let compared = 0
  for (const [index, packet] of packets.entries()) {
    const pair = all[index >> 1]!
    const isRequest = index % 2 === 0
    const { name } = isRequest ? pair.api.request : pair.api.response
    // Wireshark cannot know a response's version if it failed to decode the request.
    const warnings = [...packet.warnings, ...packets[index & ~1]!.warnings]
    if (misread.has(name) || warnings.some((warning) => UNSUPPORTED.test(warning))) continue
    known.add(`${name} v${pair.version}`)
    compared += packet.fields.length
    const found = [...packet.warnings, ...differences(pair, isRequest, packet)]
    if (found.length > 0) wrong.push(`${name} v${pair.version}: ${found.slice(0, 3).join('; ')}`)
  }
  t.strictSame(wrong, [])
  t.ok(known.size > 180, `${known.size} messages and versions`)
  t.ok(compared > 10_000, `${compared} fields`)
})
