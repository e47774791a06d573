// Helpers that compare the records which samsa's and Apache Kafka's coordinators write for the same workload.
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { dumpLog } from '../../support/apache-kafka/dump-log.ts'
import { createTopic } from '../../support/requests/fixtures.ts'
import { joinBody, syncBody } from '../../support/requests/group-requests.ts'
import type { Session } from '../../support/requests/session.ts'
import { consumerMembers, streamsMembers } from './group-members.ts'
import { Ledger } from './ledger.ts'
import { MEMBERS, PLAIN, TOPICS, TRANSACTIONS } from './names.ts'
import { PreparedTransactions } from './prepared.ts'
import { Transactions } from './transactions.ts'
import { awaitGroup, commit, type ReportProblem } from './workload.ts'

const MEMBER_ID_REQUIRED = 79

/** Makes the broker write every kind of record to `__consumer_offsets` and `__transaction_state`. */
export async function useCoordinators(
  session: Session,
  reportProblem: ReportProblem,
): Promise<void> {
  for (const topic of [PLAIN, TRANSACTIONS]) {
    await createTopic(session, topic, TOPICS[topic]!.partitions)
  }
  const ledger = new Ledger()
  const transactions = new Transactions(ledger)
  const prepared = new PreparedTransactions(ledger)
  const groups = [consumerMembers(), streamsMembers()]
  await runClassicMember(session)
  for (let round = 0; round < 2; round++) {
    for (const group of groups) await group.round(session, reportProblem)
    await transactions.round(session)
    await prepared.round(session)
  }
}

/** Joins a classic group, commits offsets, leaves, and deletes an offset. */
async function runClassicMember(session: Session): Promise<void> {
  await awaitGroup(session, MEMBERS)
  const join = (memberId: string) =>
    session.requestUnrecorded(ApiKey.JoinGroup, 7, joinBody(MEMBERS, { memberId }))
  const first = await join('')
  if (first.errorCode !== MEMBER_ID_REQUIRED) throw new Error(`join: ${first.errorCode}`)
  const joined = await join(first.memberId)
  await session.requestUnrecorded(ApiKey.SyncGroup, 5, syncBody(MEMBERS, joined))
  const { memberId, generationId } = joined
  await commit(session, { groupId: MEMBERS, memberId, generationIdOrMemberEpoch: generationId }, 1)
  await session.requestUnrecorded(ApiKey.LeaveGroup, 5, {
    groupId: MEMBERS,
    members: [{ memberId }],
  })
  await session.requestUnrecorded(ApiKey.OffsetDelete, 0, {
    groupId: MEMBERS,
    topics: [{ name: PLAIN, partitions: [{ partitionIndex: 0 }] }],
  })
}

const RECORD = /^\| offset: .* key: (\{.*\}) payload: (.*)$/
/** Placeholders for the values that differ between runs. */
const PLACEHOLDERS: readonly [RegExp, string][] = [
  [/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, '<uuid>'],
  [/"topicId":"[^"]{22}"/g, '"topicId":"<topic>"'],
  [/"metadataHash":-?\d+/g, '"metadataHash":"<hash>"'],
  [/\b\d{13}\b/g, '"<time>"'],
]

/** Decodes a coordinator's topic with `dump-log`, and returns each key's values in log order. */
export async function dumpCoordinatorRecords(
  data: string,
  topic: string,
  decoder: string,
): Promise<Record<string, string[]>> {
  const files = readdirSync(data)
    .filter((name) => name.startsWith(`${topic}-`))
    .map((name) => join(data, name, '00000000000000000000.log'))
  const dumped: Record<string, string[]> = {}
  for (const line of await dumpLog(files, '--deep-iteration', decoder)) {
    const match = RECORD.exec(
      PLACEHOLDERS.reduce((text, [from, to]) => text.replace(from, to), line),
    )
    if (match === null) continue
    const [, key, value] = match as unknown as [string, string, string]
    dumped[key] = [...(dumped[key] ?? []), sortPartitions(value)]
  }
  return dumped
}

/** Sorts a transaction's partitions, whose order is unspecified. */
function sortPartitions(value: string): string {
  return value.replace(/"transactionPartitions":(\[.*?\])(?=,"transaction)/, (_, text: string) => {
    const topics: { topic: string; partitionIds: number[] }[] = JSON.parse(text)
    const lines = topics.flatMap(({ topic, partitionIds }) =>
      partitionIds.map((partition) => `${topic}-${partition}`),
    )
    return `"transactionPartitions":${JSON.stringify(lines.sort())}`
  })
}
