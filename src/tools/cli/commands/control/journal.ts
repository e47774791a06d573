import type { Entries, Entry, Warnings } from '../../../embedded/control/models.ts'
import type { Of } from '../../../http/schema.ts'
import { type CommandContext, type CommandForm, withOptions } from '../../context/command.ts'
import { hasControlUrl } from '../../context/control-client.ts'
import { tableWithNotes, timeText } from '../../terminal/table.ts'
import { escapeControls, escapeJson } from '../../terminal/terminal.ts'
import { showsTable } from '../common/common-options.ts'

const DEFAULT_MAX_ENTRIES = 1000

export const journalCommands: readonly CommandForm[] = [
  withOptions({
    words: 'journal',
    help: 'List recent requests and their outcomes, oldest first; --json includes the bodies',
    options: {
      api: { value: 'API', help: "Filter by Kafka API name, or '/**' for the schema registry" },
      client: { value: 'CLIENT-ID', help: 'Filter by client ID or /regular expression/' },
      error: { value: 'ERROR', help: 'Filter by response error' },
      after: { value: 'NUMBER', help: 'List only entries after this number' },
      num: {
        value: 'N',
        help: 'List only the last N entries (default: 1000 for a table on a terminal, or else all)',
      },
    },
    aliases: { '--max': '--num' },
    run: async (call) => {
      const { api, value, integer, notify } = call
      const max =
        integer('num') ?? (showsTable(call) ? DEFAULT_MAX_ENTRIES : Number.MAX_SAFE_INTEGER)
      const query = {
        api: value('api'),
        clientId: value('client'),
        error: value('error'),
        after: integer('after'),
        max,
      }
      const { entries, truncated } = await api.get<Of<typeof Entries>>('/journal', {
        ...query,
        bodies: false,
      })
      if (truncated && entries.length < max) {
        notify('the journal is full and has evicted older entries')
      } else if (truncated && !call.isGiven('num')) {
        notify(`the output has only the last ${max} entries; use --num N for more`)
      }
      if (entries.length === 0) explainEmptyResult(call)
      if (!call.has('json')) return { json: undefined, lines: journalTable(entries) }
      // With their bodies, the entries can exceed the memory.
      for await (const text of api.stream('/journal', query)) await call.write(escapeJson(text))
      await call.write('\n')
      return { json: undefined, lines: [] }
    },
  }),
  {
    words: 'journal warnings',
    help: 'List risky client behaviour, such as retries without idempotence, with its evidence',
    run: async (call) => {
      const json = await call.api.get<Of<typeof Warnings>>('/journal/warnings')
      const lines = json.warnings.flatMap(({ message, evidence }) => [
        message,
        ...evidence.map(({ number, text }) => `  #${number} ${text}`),
      ])
      if (lines.length === 0) explainEmptyResult(call)
      return { json, lines: lines.length === 0 ? ['no warnings'] : lines.map(escapeControls) }
    },
  },
  {
    words: 'journal clear',
    help: 'Clear the journal',
    run: async ({ api }) => ({
      json: await api.delete('/journal'),
      lines: ['cleared the journal'],
    }),
  },
]

function explainEmptyResult({ value, environment, notify }: CommandContext): void {
  if (hasControlUrl(value('control'), environment)) return
  notify(
    'except in a test, a broker starts recording at the first use of its control API or console; earlier requests may be missing',
  )
}

export function journalTable(entries: readonly Of<typeof Entry>[]): readonly string[] {
  const rows = entries.map((entry) => [
    entry.number,
    timeText(entry.atMs),
    entry.api.includes('/') ? entry.api : `${entry.api} v${entry.version}`,
    entry.clientId,
    entry.outcome ?? 'in flight',
    entry.durationMs,
    entry.errors.join(',') || '-',
  ])
  const notes = entries.map(({ reasons }) => reasons?.[0]?.message ?? '')
  return tableWithNotes(['NUMBER', 'TIME', 'API', 'CLIENT', 'OUTCOME', 'MS', 'ERRORS'], rows, notes)
}
