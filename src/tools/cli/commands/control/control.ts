import { listed } from '../../../../util/format.ts'
import type { Removal } from '../../../embedded/contents/replace.ts'
import { RESET_PREVIEW_PATH } from '../../../embedded/control/endpoint.ts'
import type {
  ClockModel,
  Health,
  ResetResult,
  RestoredSnapshot,
  SnapshotModel,
  Snapshots,
} from '../../../embedded/control/models.ts'
import type { ResetPreview } from '../../../embedded/control/routes/contents.ts'
import type { Of } from '../../../http/schema.ts'
import { type CommandContext, type CommandForm, withOptions } from '../../context/command.ts'
import { path } from '../../context/control-client.ts'
import { ownerOf } from '../../discovery/ownership.ts'
import { changedFiles } from '../../discovery/project-changes.ts'
import { parseDuration } from '../../parsing/values.ts'
import { cell, table, timeText } from '../../terminal/table.ts'
import { seedCommand } from './seed.ts'

const NO_ADDRESS = 'none'

export const brokerControlCommands: readonly CommandForm[] = [
  {
    words: 'health',
    help: 'Check that the broker is ready and show its address',
    run: async ({ api }) => healthOutput(await api.get('/health')),
  },
  {
    words: 'metrics',
    help: 'Print metrics in the Prometheus text format',
    run: async ({ api }) => {
      const text: string = await api.get('/metrics')
      return { json: text, lines: text.trimEnd().split('\n') }
    },
  },
  {
    words: 'clock',
    help: 'Show the clock that drives sessions, transactions and retention',
    run: async ({ api }) => clockOutput(await api.get('/clock')),
  },
  {
    words: 'clock advance',
    args: ['TIME'],
    help: 'Advance a virtual clock, for example by 45s, 1.5h or 7d',
    run: async ({ api, args: [time] }) => {
      const advance = parseDuration(
        time!,
        (text) => `invalid duration '${text}': expected a value such as 45s, 1.5h or 7d`,
      )
      return clockOutput(await api.post('/clock', { advance }))
    },
  },
  {
    words: 'advertise',
    args: ['HOST:PORT'],
    help: `Advertise this address to clients; '${NO_ADDRESS}' advertises the address that each client connected to`,
    run: async ({ api, args: [text] }) => {
      const address = text === NO_ADDRESS ? null : text
      const json = await api.put('/advertised-listeners', { address })
      return {
        json,
        lines: [
          address === null ? 'cleared the advertised address' : `advertised ${cell(address)}`,
        ],
      }
    },
  },
  {
    words: 'restart',
    help: 'Restart the broker on the same port, keeping its data. To apply an edited project file, use samsa up',
    run: async ({ api }) => ({ json: await api.post('/restart'), lines: ['restarted'] }),
  },
]

/** Maximum number of deleted topics or groups to list. */
const MAX_LISTED = 10

const DATA_LOSS_OPTIONS = {
  yes: { short: 'y', help: 'Do not ask before deleting your own records' },
  'accept-data-loss': {
    help: 'Delete your own records even if the disk has no space to save them for an undo',
  },
} as const

const dataLossQuery = (call: { has(name: 'accept-data-loss'): boolean }): string =>
  call.has('accept-data-loss') ? '?acceptDataLoss=true' : ''

export const testDataCommands: readonly CommandForm[] = [
  seedCommand,
  withOptions({
    words: 'reset',
    help: 'Restore the seeded state, stop all faults and clear the journal. On a terminal, it asks before it deletes your own records',
    options: {
      undo: { help: 'Undo the last reset or snapshot restore' },
      ...DATA_LOSS_OPTIONS,
    },
    run: async (call) => {
      const query = dataLossQuery(call)
      if (call.has('undo')) return resetOutput('undone', await call.api.post(`/reset/undo${query}`))
      const { broker } = await call.api.locate()
      const changed = broker?.project ? changedFiles(broker.project) : []
      if (changed.length > 0) {
        call.notify(
          `warning: ${listed(changed)} changed, but the reset restores the seed with which the broker started. To load the current one, run samsa up, and reset again`,
        )
      }
      if (!call.has('yes')) await requireConsent(call, 'reset', RESET_PREVIEW_PATH)
      return resetOutput('reset', await call.api.post(`/reset${query}`))
    },
  }),
  {
    words: 'snapshot',
    help: 'Take a snapshot of topics, records and groups, kept until the broker stops',
    run: async ({ api }) => snapshotsOutput(await api.post('/snapshots')),
  },
  {
    words: 'snapshot list',
    help: 'List snapshots',
    run: async ({ api }) => snapshotsOutput(await api.get('/snapshots')),
  },
  withOptions({
    words: 'snapshot restore',
    args: ['ID'],
    help: 'Restore a snapshot. On a terminal, it asks before it deletes your own records',
    options: DATA_LOSS_OPTIONS,
    run: async (call) => {
      const id = call.args[0]!
      const snapshot = path`/snapshots/${id}`
      if (!call.has('yes')) await requireConsent(call, 'restore', `${snapshot}/preview`)
      const json = await call.api.post<Of<typeof RestoredSnapshot>>(
        `${snapshot}/restore${dataLossQuery(call)}`,
      )
      return { json, lines: [`restored snapshot ${cell(id)}`, ...removalLines(json)] }
    },
  }),
  {
    words: 'snapshot delete',
    args: ['ID'],
    help: 'Delete a snapshot',
    run: async ({ api, args: [id] }) => ({
      json: await api.delete(path`/snapshots/${id!}`),
      lines: [`deleted snapshot ${cell(id)}`],
    }),
  },
]

/** @throws Error if the operation would delete a developer's records, and the user at the terminal declines */
async function requireConsent(
  { api, confirm }: CommandContext,
  operation: 'reset' | 'restore',
  previewPath: string,
): Promise<void> {
  if (confirm === undefined) return
  const { topics } = await api.get<Pick<ResetPreview, 'topics'>>(previewPath)
  if (topics.length === 0) return
  const { broker } = await api.locate()
  const owner = broker && ownerOf(broker)
  const subject = owner ? `A ${operation} of ${owner.text}` : `A ${operation}`
  const source = operation === 'reset' ? 'seed' : 'snapshot'
  const question = `${subject} deletes the records of ${abbreviate(topics)} that are not in the ${source}. Continue?`
  if (!(await confirm(question)))
    throw new Error(`the ${operation} was cancelled, and nothing was changed`)
}

export function healthOutput(json: Of<typeof Health>) {
  const { bootstrapServers, clusterId, profile } = json
  const lines = [`ok: ${cell(bootstrapServers)}, cluster ${clusterId}, profile ${profile}`]
  return { json, lines }
}

const clockOutput = (json: Of<typeof ClockModel>) => ({
  json,
  lines: [`${timeText(json.nowMs)}${json.isVirtual ? ', virtual' : ''}`],
})

/** Reports what a reset deleted and whether it can be undone. */
function resetOutput(done: string, json: Of<typeof ResetResult>) {
  const { topics = [], groups = [] } = json
  const lines = [done]
  if (topics.length > 0) lines.push(`deleted topics: ${abbreviate(topics)}`)
  if (groups.length > 0) lines.push(`deleted groups: ${abbreviate(groups)}`)
  return { json, lines: [...lines, ...removalLines(json)] }
}

function removalLines({ topicsWithOwnRecords = [], undo }: Partial<Removal>): string[] {
  const lines: string[] = []
  if (topicsWithOwnRecords.length > 0)
    lines.push(`deleted records of: ${abbreviate(topicsWithOwnRecords)}`)
  if (undo === 'kept') lines.push('run samsa reset --undo to restore the previous state')
  if (undo === 'earlier')
    lines.push(
      'the previous state was not saved: samsa reset --undo restores an earlier one, which has your own records',
    )
  if (undo === 'impossible')
    lines.push(
      'the previous state was not kept for --undo: the disk was full, or a partition was offline',
    )
  return lines
}

const abbreviate = (names: readonly string[]): string => {
  const more = names.length > MAX_LISTED ? ` and ${names.length - MAX_LISTED} more` : ''
  return names.slice(0, MAX_LISTED).map(cell).join(', ') + more
}

function snapshotsOutput(json: Of<typeof Snapshots | typeof SnapshotModel>) {
  const snapshots = 'snapshots' in json ? json.snapshots : [json]
  const rows = snapshots.map(({ id, topics, groups, bytes }) => [id, topics, groups, bytes])
  return { json, lines: table(['SNAPSHOT', 'TOPICS', 'GROUPS', 'BYTES'], rows) }
}
