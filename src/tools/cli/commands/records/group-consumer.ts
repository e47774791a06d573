// Implements `samsa consume --group`.

import { hasCode } from '../../../../client/retry.ts'
import { isStdoutFile } from '../../../../env/process/stdout-file.ts'
import { ErrorCode } from '../../../../protocol/errors.ts'
import { partitionName } from '../../../../protocol/topic-partition.ts'
import { addToMessage, withAdvice } from '../../../../util/error-message.ts'
import { counted } from '../../../../util/format.ts'
import { samsaCommand, shellOption } from '../../../../util/shell-quote.ts'
import { END, FIRST } from '../../../admin/position.ts'
import type { Delivery } from '../../../cluster-client/consumer/fetcher.ts'
import type { PartitionPosition } from '../../../cluster-client/consumer/partition-position.ts'
import { TopicConsumer } from '../../../cluster-client/consumer/topic-consumer.ts'
import { EARLIEST, LATEST } from '../../../cluster-client/list-offsets.ts'
import { UsageError } from '../../parsing/usage.ts'
import { isClosedPipe, OutputError } from '../../terminal/output-error.ts'
import { consumerSettings } from './follow-topic.ts'
import type { LimitedOutput } from './limited-output.ts'
import type { ReadCall } from './options.ts'
import type { RecordRange } from './record-range.ts'
import type { PartitionRange } from './topic-ranges.ts'
import type { OpenTopics } from './topic-set.ts'

const MEMBERSHIP = {
  groupInstanceId: null,
  // Short, because a command that is killed does not leave the group.
  sessionTimeoutMs: 10_000,
  rebalanceTimeoutMs: 60_000,
  heartbeatIntervalMs: 1000,
  commitIntervalMs: 1000,
  retainsProgress: true,
}
const CONNECTION_OPTIONS = ['bootstrap', 'command-config', 'control'] as const

/** Returns the start of partitions without a committed offset. @throws UsageError */
export function resetTimestamp({ from, shift, until = END }: RecordRange): bigint {
  if (shift === 0 && until === END) {
    if (from === FIRST) return EARLIEST
    if (from === END) return LATEST
  }
  throw new UsageError(
    '--group resumes at the committed offsets, and accepts only the positions earliest and latest; move the group with samsa groups reset GROUP --to PLACE',
  )
}

/** Prints records as a member of a group, and commits those that the output has accepted. */
export class GroupConsumer {
  readonly #groupId: string
  readonly #consumer: TopicConsumer
  /** By partition name: the start without a committed offset, and the end unless it follows. */
  readonly #ranges: ReadonlyMap<string, PartitionRange>
  #isStopped = false
  #hasAssignment = false
  #interruptPoll = (): void => {}
  private readonly call: ReadCall
  private readonly topics: OpenTopics
  private readonly resetTo: bigint
  private readonly follows: boolean

  constructor(call: ReadCall, topics: OpenTopics, resetTo: bigint, follows: boolean) {
    this.call = call
    this.topics = topics
    this.resetTo = resetTo
    this.follows = follows
    const ranges = topics.opened.flatMap((each) => each.ranges)
    this.#ranges = new Map(ranges.map((each) => [partitionName(each), each]))
    this.#groupId = call.value('group')!
    this.#consumer = new TopicConsumer(topics.brokers, {
      ...consumerSettings(topics),
      resetTo: () => resetTo,
      starts: new Map(
        ranges.map((each) => [partitionName(each), BigInt(Math.min(each.from, each.to))]),
      ),
      retriesForever: follows,
      fetchesInRounds: !follows,
      group: { ...MEMBERSHIP, groupId: this.#groupId },
    })
    call.onStopSignal((exitCode) => {
      call.setExitCode?.(exitCode)
      this.#isStopped = true
      this.#interruptPoll()
    })
  }

  /** @throws KafkaError, OutputError */
  async run(output: LimitedOutput): Promise<void> {
    try {
      await this.#consume(output)
    } catch (error) {
      if (error instanceof OutputError) {
        addToMessage(
          error,
          ` (the group continues after the first ${output.count} records of the output)`,
        )
      }
      await this.#close().catch((commitError) => {
        if (!isClosedPipe(error)) this.call.notify((error as Error).message)
        throw commitError
      })
      if (isClosedPipe(error)) this.#reportInterruption(output, true)
      throw error
    }
    await this.#close()
    this.#reportInterruption(output, !this.call.isTerminal && !isStdoutFile())
  }

  #reportInterruption({ count }: LimitedOutput, isPipe: boolean): void {
    if (!this.#isStopped) return
    const next = isPipe
      ? "The pipe's reader may not have processed the last of them. The same command continues after them; to read some again, run samsa groups reset first"
      : 'To continue after them, repeat the command'
    this.call.notify(
      `interrupted after ${counted(count, 'record')}, which group ${this.#groupId} has committed. ${next}`,
    )
  }

  async #consume(output: LimitedOutput): Promise<void> {
    const mayPrint = (): boolean =>
      !this.#isStopped && !output.isFull && !this.#consumer.isRebalancing
    const { set } = this.topics
    await output.print([])
    while (!this.#isStopped && !output.isFull && !set.isExhausted) {
      for (const delivery of await this.#poll()) {
        if (!mayPrint()) break
        await set.attempt(delivery.position.topic, () => output.printDelivery(delivery, mayPrint))
      }
      if (this.#consumer.isRebalancing) continue
      if (!this.#hasAssignment) this.#reportUnusedStart()
      this.#hasAssignment = true
      if (this.#isAtEnd) return this.#reportOtherMembers()
    }
  }

  /** Resolves without records after a stop signal, even during a rebalance. */
  #poll(): Promise<readonly Delivery[]> {
    return new Promise((resolve, reject) => {
      this.#interruptPoll = () => resolve([])
      this.#consumer.poll().then(resolve, reject)
    })
  }

  get #isAtEnd(): boolean {
    if (this.follows) return false
    return this.#consumer.positions.every((position) => {
      const { topic, offset, isRewound, endOffset } = position
      if (this.topics.set.hasFailed(topic)) return true
      // Only a Fetch response shows that a committed offset is in range.
      if (offset === undefined || endOffset === undefined) return false
      return (
        offset >= (isRewound ? endOffset : (this.#ranges.get(partitionName(position))?.to ?? 0))
      )
    })
  }

  /** kcat starts at its `-o` even if the group has offsets. */
  #reportUnusedStart(): void {
    if (!this.call.isGiven('from')) return
    const resumed = this.#consumer.positions.filter(({ committed }) => committed !== undefined)
    const to = `--to ${this.resetTo === LATEST ? 'latest' : 'earliest'}`
    for (const topic of new Set(resumed.map((each) => each.topic))) {
      this.call.notify(
        `group ${this.#groupId} resumes at its committed offsets, and --from applies only to partitions without one. To move the group, stop its members and run: ${this.#resetCommand(topic, [to])}`,
      )
    }
  }

  async #reportOtherMembers(): Promise<void> {
    const { set, opened, options } = this.topics
    const positions = Map.groupBy(this.#consumer.positions, ({ topic }) => topic)
    for (const { reader } of opened) {
      const { topic } = reader.options
      const count = positions.get(topic)?.length ?? 0
      if (count >= reader.partitionCount || set.hasFailed(topic)) continue
      await set.attempt(topic, async () => {
        await reader.requireSameTopic()
        const partitions = set.isSeveral ? `partitions of ${topic}` : 'partitions'
        options.warn(
          `read ${count} of the ${reader.partitionCount} ${partitions} to their end, because other members of group ${this.#groupId} have the rest`,
        )
      })
    }
  }

  async #close(): Promise<void> {
    try {
      await this.#consumer.close()
    } catch (cause) {
      // An offset of the old topic would skip records of the new one.
      const isReachable = !hasCode(cause, ErrorCode.BROKER_NOT_AVAILABLE)
      const recreated = isReachable ? await this.#recreatedTopics() : []
      const advice = this.#consumer.positions
        .filter(({ topic, isUncommitted }) => isUncommitted && !recreated.includes(topic))
        .map((position) => this.#commitAdvice(position))
      const problem = `Offset commit failed: ${(cause as Error).message}, so group ${this.#groupId} may receive printed records again`
      throw withAdvice(new Error(problem, { cause }), ...advice)
    }
  }

  async #recreatedTopics(): Promise<string[]> {
    const names = this.topics.opened.map(async ({ reader }) =>
      (await reader.awaitRecreation().catch(() => false)) ? [reader.options.topic] : [],
    )
    return (await Promise.all(names)).flat()
  }

  #commitAdvice({ topic, partition, offset }: PartitionPosition): string {
    const command = this.#resetCommand(topic, [`--partition ${partition}`, `--to ${offset}`])
    return `To commit partition ${partition} once the group is empty, run: ${command}`
  }

  #resetCommand(topic: string, options: readonly string[]): string {
    const { call } = this
    const given = CONNECTION_OPTIONS.filter(call.isGiven)
    const connection = given.map((name) => shellOption(`--${name}`, call.value(name)!))
    const all = [shellOption('--topic', topic), ...options, ...connection]
    return samsaCommand('groups reset', [this.#groupId], all)
  }
}
