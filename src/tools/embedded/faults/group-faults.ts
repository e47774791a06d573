import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import { nameMatcher } from '../../../protocol/name-matcher.ts'
import { isRegExp } from '../../../util/realms.ts'
import { Admin } from '../../admin/admin.ts'
import { committedOffsets, describeGroup, groupIds } from '../../admin/inspect/groups.ts'
import type { GroupDescription, OffsetToCommit } from '../../admin/views.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import { nearestOf } from '../checks/summaries.ts'
import type { EvictedMembers, RedeliveredRecords } from './faults.ts'
import type { RequestGate } from './request-gate.ts'

/** One-time disturbances of a group. `Faults` documents the methods. */
export class GroupFaults {
  readonly #admin: Admin
  private readonly running: () => LocalBrokers
  private readonly gate: Pick<RequestGate, 'closedDuring'>

  constructor(running: () => LocalBrokers, gate: Pick<RequestGate, 'closedDuring'>) {
    this.running = running
    this.gate = gate
    this.#admin = new Admin(running)
  }

  async rebalance(groupId: string): Promise<number> {
    const attempts = this.running().each.map(({ groups }) =>
      groups.partitions.run<number | KafkaError>(
        groupId,
        (machine) => machine.forceRebalance(groupId),
        (error) => error,
      ),
    )
    const results = await Promise.all(attempts)
    const fromCoordinator = results.find(
      (each) => typeof each === 'number' || each.code !== ErrorCode.NOT_COORDINATOR,
    )
    if (typeof fromCoordinator === 'number') return fromCoordinator
    // Before the first group, no broker is a coordinator.
    throw fromCoordinator ?? notFound(groupId)
  }

  async evict(groupId: string, selector: EvictedMembers): Promise<number> {
    requireOnly('evict', selector, { memberId: 'string', clientId: 'pattern' })
    const { memberId, clientId } = selector
    const isClient = clientId === undefined ? () => true : nameMatcher(clientId)
    const group = await this.#describe(groupId)
    const members = group.members.filter(
      (member) => member.memberId === (memberId ?? member.memberId) && isClient(member.clientId),
    )
    await this.#admin.removeMembers({ ...group, members })
    return members.length
  }

  async redeliver(groupId: string, records: RedeliveredRecords): Promise<number> {
    requireOnly('redeliver', records, { topic: 'string', partition: 'index', offset: 'index' })
    // No member may rejoin or commit between the eviction and the new offsets.
    return this.gate.closedDuring(async () => {
      const group = await this.#describe(groupId)
      if (group.type === 'share') {
        throw new TypeError(`Cannot redeliver to share group ${groupId}: expire its locks instead`)
      }
      const offsets = await this.#rewound(group, records)
      if (offsets.length === 0) return 0
      await this.#admin.removeMembers(group)
      await this.#admin.commitOffsets(groupId, offsets)
      return offsets.length
    })
  }

  /** Returns the new offsets of the selected partitions. No committed offset moves forward. */
  async #rewound(group: GroupDescription, records: RedeliveredRecords): Promise<OffsetToCommit[]> {
    const running = this.running()
    const places = new Map<string, { topic: string; partition: number; offset?: number }>()
    for (const { topic, partitions } of group.members.flatMap(({ assignment }) => assignment)) {
      for (const partition of partitions) places.set(`${partition}/${topic}`, { topic, partition })
    }
    for (const each of await committedOffsets(running, group.groupId)) {
      places.set(`${each.partition}/${each.topic}`, each)
    }
    return [...places.values()].flatMap(({ topic, partition, offset: committed }) => {
      if (topic !== (records.topic ?? topic)) return []
      if (partition !== (records.partition ?? partition)) return []
      const { logStartOffset, highWatermark } = running.partition(topic, partition).log
      const wanted = Math.min(records.offset ?? 0, committed ?? highWatermark)
      return [{ topic, partition, offset: BigInt(Math.max(wanted, logStartOffset)) }]
    })
  }

  async #describe(groupId: string): Promise<GroupDescription> {
    const group = await describeGroup(this.running(), groupId)
    if (group.state !== 'Dead') return group
    throw notFound(groupId, nearestOf(groupId, await groupIds(this.running())))
  }
}

const notFound = (groupId: string, nearest = ''): KafkaError =>
  new KafkaError(ErrorCode.GROUP_ID_NOT_FOUND, `Group ${groupId} does not exist${nearest}`)

const TYPES = {
  string: ['a string', (value: unknown) => typeof value === 'string'],
  pattern: [
    'a string or a regular expression',
    (value: unknown) => typeof value === 'string' || isRegExp(value),
  ],
  index: [
    'an integer from 0',
    (value: unknown) => Number.isSafeInteger(value) && Number(value) >= 0,
  ],
} as const

/** @throws TypeError for an unknown or invalid option, which would otherwise select everything */
function requireOnly(
  action: string,
  options: object,
  known: Readonly<Record<string, keyof typeof TYPES>>,
): void {
  for (const [name, value] of Object.entries(options)) {
    if (!Object.hasOwn(known, name)) throw new TypeError(`Cannot ${action}: unknown option ${name}`)
    const [wanted, isValid] = TYPES[known[name]!]
    if (value === undefined || isValid(value)) continue
    throw new TypeError(`Cannot ${action}: ${name} must be ${wanted}, got ${String(value)}`)
  }
}
