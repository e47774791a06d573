import { pause, systemClock } from '../../../../env/time/clock.ts'
import type { Records } from '../../../admin/models.ts'
import type { BrokerModel, Entry } from '../../../embedded/control/models.ts'
import type { Of } from '../../../http/schema.ts'
import { type CommandContext, type CommandForm, withOptions } from '../../context/command.ts'
import { ControlApiError } from '../../context/control-client.ts'
import { resolveControlToken } from '../../discovery/control-token.ts'
import { NoBrokerError } from '../../discovery/target.ts'
import type { Value, ValueName } from '../../parsing/options.ts'
import type { OptionSyntax, ParsedArguments } from '../../parsing/parser.ts'
import { UsageError } from '../../parsing/usage.ts'
import { parseDuration } from '../../parsing/values.ts'
import { cell } from '../../terminal/table.ts'
import { recordOptions, recordQuery } from '../common/record-options.ts'
import { groupOutput, offsetOutput } from '../groups/groups.ts'
import { shareRecordOptions, shareRecordQuery, shareRecordsOutput } from '../groups/share-groups.ts'
import { recordsOutput } from '../records/record-table.ts'
import { brokerTable } from './cluster.ts'
import { healthOutput } from './control.ts'
import { faultOutput } from './faults.ts'
import { journalTable } from './journal.ts'

const DEFAULT_READY_MS = 30_000
const READY_POLL_MS = 20
const timeout = {
  value: 'TIME',
  help: 'Fail after this time, at most 4m (default: 10s)',
} satisfies OptionSyntax
const skipped = {
  help: "Count records before a consumer's start as processed",
} satisfies OptionSyntax

export const waitCommands: readonly CommandForm[] = [
  withOptions({
    words: 'wait ready',
    help: 'Wait until the broker is ready; it need not have started yet',
    options: { timeout: { value: 'TIME', help: 'Fail after this time (default: 30s)' } },
    run: async (call) => {
      const hasToken =
        resolveControlToken(call.value('control-token'), call.environment) !== undefined
      const deadlineMs =
        systemClock.monotonicMs() + (parseTime(call, 'timeout') ?? DEFAULT_READY_MS)
      for (;;) {
        try {
          return healthOutput(await call.api.get('/health'))
        } catch (error) {
          // A local broker opens its port before it records its token.
          const isRetriable =
            error instanceof NoBrokerError ||
            (error instanceof ControlApiError && (error.code !== 'UNAUTHORIZED' || !hasToken))
          if (!isRetriable || systemClock.monotonicMs() >= deadlineMs) throw error
        }
        await pause(systemClock, READY_POLL_MS)
      }
    },
  }),
  withOptions({
    words: 'wait messages',
    args: ['TOPIC', '[COUNT]'],
    help: 'Wait for COUNT (default: 1) records in a topic and show them',
    options: { timeout, ...recordOptions },
    aliases: { '--max': '--num' },
    run: async (call) => {
      const [topic, count = '1'] = call.args
      if (!/^[1-9]\d*$/.test(count)) throw new UsageError(`invalid COUNT '${count}'`)
      const num = call.integer('num')
      const max = num === undefined ? undefined : Math.max(num, Number(count))
      const condition = { topic, count: Number(count), max, ...recordQuery(call) }
      const { records } = await waitFor<Of<typeof Records>>(call, 'messages', condition)
      return recordsOutput({ records: records.slice(0, num) })
    },
  }),
  withOptions({
    words: 'wait share-records',
    args: ['GROUP', '[COUNT]'],
    help: 'Wait for COUNT (default: 1) matching records in a share group',
    options: { timeout, ...shareRecordOptions },
    run: async (call) => {
      const [groupId, count = '1'] = call.args
      if (!/^[1-9]\d*$/.test(count)) throw new UsageError(`invalid COUNT '${count}'`)
      const condition = { groupId, count: Number(count), ...shareRecordQuery(call) }
      return shareRecordsOutput(await waitFor(call, 'share-records', condition))
    },
  }),
  withOptions({
    words: 'wait group',
    args: ['GROUP'],
    help: 'Wait until a group exists',
    options: {
      members: { value: 'N', help: 'Require this number of members' },
      state: { value: 'STATE', help: 'Require this state, such as Stable' },
      timeout,
    },
    run: async (call) => {
      const condition = {
        groupId: call.args[0],
        members: call.integer('members'),
        state: call.value('state'),
      }
      return groupOutput(await waitFor(call, 'group', condition))
    },
  }),
  withOptions({
    words: 'wait assignment',
    args: ['GROUP'],
    help: 'Wait until a group is assigned all partitions and fetches from them',
    options: {
      topic: {
        value: 'TOPIC',
        help: 'Consider only this topic (default: all subscribed topics)',
        multiple: true,
      },
      client: { value: 'CLIENT-ID', help: 'Require the partitions to be assigned to this client' },
      assigned: { help: 'Do not wait for fetches, which paused consumers do not send' },
      timeout,
    },
    run: async (call) => {
      const topics = call.values('topic')
      const clientId = call.value('client')
      const fetching = !call.has('assigned')
      const condition = {
        groupId: call.args[0],
        ...(topics.length === 0 ? {} : { topics }),
        clientId,
        fetching,
      }
      return groupOutput(await waitFor(call, 'assignment', condition))
    },
  }),
  withOptions({
    words: 'wait commit',
    args: ['GROUP', 'TOPIC'],
    help: 'Wait until a group commits an offset for a topic',
    options: {
      partition: { value: 'N', help: 'Consider only this partition' },
      offset: { value: 'OFFSET', help: 'Require at least this offset' },
      timeout,
    },
    run: async (call) => {
      const [groupId, topic] = call.args
      const condition = {
        groupId,
        topic,
        partition: call.integer('partition'),
        offset: call.integer('offset'),
      }
      return offsetOutput(await waitFor(call, 'commit', condition))
    },
  }),
  withOptions({
    words: 'wait processed',
    args: ['GROUP', '[TOPIC]'],
    help: 'Wait until a group has processed and committed all records',
    options: { 'allow-skipped': skipped, timeout },
    run: async (call) => {
      const [groupId, topic] = call.args
      const allowSkipped = call.has('allow-skipped') || undefined
      const json = await waitFor(call, 'processed', { groupId, topic, allowSkipped })
      return { json, lines: [`${cell(groupId)} has processed ${cell(topic ?? 'everything')}`] }
    },
  }),
  withOptions({
    words: 'wait idle',
    help: 'Wait until all groups with members have no lag and no transaction is open',
    options: {
      group: { value: 'GROUP', help: 'Require this group to have members', multiple: true },
      settle: { value: 'TIME', help: 'Require it to stay idle for this time (default: 50ms)' },
      'without-groups': { help: 'Do not require any group to have members' },
      'allow-skipped': skipped,
      timeout,
    },
    run: async (call) => {
      const named = call.values('group')
      const groups = named.length > 0 || call.has('without-groups') ? named : undefined
      const json = await waitFor(call, 'idle', {
        groups,
        settleMs: parseTime(call, 'settle'),
        allowSkipped: call.has('allow-skipped'),
      })
      return { json, lines: ['the application is idle'] }
    },
  }),
  withOptions({
    words: 'wait request',
    args: ['API'],
    help: 'Wait for a response to this Kafka API; earlier requests count',
    options: {
      client: { value: 'CLIENT-ID', help: 'Filter by client ID or /regular expression/' },
      error: { value: 'ERROR', help: 'Filter by response error' },
      after: { value: 'NUMBER', help: 'Consider only journal entries after this number' },
      timeout,
    },
    run: async (call) => {
      const json = await waitFor<Of<typeof Entry>>(call, 'request', {
        api: call.args[0],
        clientId: call.value('client'),
        error: call.value('error'),
        after: call.integer('after'),
      })
      return { json, lines: journalTable([json]) }
    },
  }),
  withOptions({
    words: 'wait fault',
    args: ['ID'],
    help: 'Wait until a fault fires and show it',
    options: { hits: { value: 'N', help: 'Require this number of hits (default: 1)' }, timeout },
    run: async (call) => {
      const [id] = call.args
      if (!/^\d+$/.test(id!)) throw new UsageError(`invalid fault ID '${id}': expected a number`)
      const condition = { id: Number(id), hits: call.integer('hits') }
      return faultOutput(await waitFor(call, 'fault', condition))
    },
  }),
  withOptions({
    words: 'wait in-sync',
    args: ['[TOPIC]'],
    help: 'Wait until all replicas of the cluster or a topic are in sync',
    options: { timeout },
    run: async (call) => ({
      json: await waitFor(call, 'in-sync', { topic: call.args[0] }),
      lines: ['all replicas are in sync'],
    }),
  }),
  withOptions({
    words: 'wait leader',
    args: ['TOPIC'],
    help: 'Wait until a partition has a leader and show it',
    options: {
      partition: { value: 'N', help: 'Partition to check (default: 0)' },
      not: { value: 'BROKER', help: 'Require a leader other than this broker' },
      timeout,
    },
    run: async (call) => {
      const condition = {
        topic: call.args[0],
        partition: call.integer('partition'),
        not: call.integer('not'),
      }
      const json = await waitFor<Of<typeof BrokerModel>>(call, 'leader', condition)
      return { json, lines: brokerTable([json]) }
    },
  }),
]

function waitFor<T>(
  call: CommandContext<{ timeout: Value }>,
  condition: string,
  body: object,
): Promise<T> {
  return call.api.post(`/wait/${condition}`, { ...body, timeoutMs: parseTime(call, 'timeout') })
}

/** @throws UsageError */
function parseTime<O>(call: ParsedArguments<O>, option: ValueName<O>): number | undefined {
  const text = call.value(option)
  if (text === undefined) return undefined
  const expected = 'expected a duration such as 500ms, 30s or 2m'
  return parseDuration(text, () => `--${option} ${text}: ${expected}`)
}
