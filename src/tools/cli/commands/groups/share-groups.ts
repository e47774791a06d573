import { DEFAULT_MAX_RECORDS } from '../../../admin/models.ts'
import type { Expired, ShareRecords } from '../../../embedded/control/models.ts'
import type { Of } from '../../../http/schema.ts'
import { type CommandContext, type CommandForm, withOptions } from '../../context/command.ts'
import { path } from '../../context/control-client.ts'
import type { Options } from '../../parsing/parser.ts'
import { cell, table } from '../../terminal/table.ts'
import { showsTable } from '../common/common-options.ts'

const partitionOptions = {
  topic: { value: 'TOPIC', help: 'Select only this topic' },
  partition: { value: 'N', help: 'Select only this partition' },
} satisfies Options

/** Options that select the records of a share group. */
export const shareRecordOptions = {
  ...partitionOptions,
  state: { value: 'STATE', help: 'Select by state: available, acquired, acknowledged or archived' },
  delivered: { value: 'N', help: 'Select records delivered at least N times' },
} satisfies Options

export const shareRecordQuery = (call: CommandContext<typeof shareRecordOptions>) => ({
  topic: call.value('topic'),
  partition: call.integer('partition'),
  state: call.value('state'),
  deliveryCount: call.integer('delivered'),
})

export const shareGroupCommands: readonly CommandForm[] = [
  withOptions({
    words: 'groups records',
    args: ['GROUP'],
    help: 'Show the record states of a share group in a samsa broker',
    sendsRequests: false,
    options: {
      ...shareRecordOptions,
      num: {
        value: 'N',
        help: 'Stop after N records in total (default: 1000 for a table on a terminal, or else unlimited)',
      },
    },
    aliases: { '--max': '--num' },
    run: async (call) => {
      const at = path`/share-groups/${call.args[0]!}/records`
      const max =
        call.integer('num') ?? (showsTable(call) ? DEFAULT_MAX_RECORDS : Number.MAX_SAFE_INTEGER)
      const query = { ...shareRecordQuery(call), max }
      const { records, truncated } = await call.api.get<Of<typeof ShareRecords>>(at, query)
      if (!truncated && records.length <= max) return shareRecordsOutput({ records })
      if (!call.isGiven('num'))
        call.notify(`the table stops at ${max} records; use --num N for more`)
      return shareRecordsOutput({ records: records.slice(0, max), truncated: true })
    },
  }),
  withOptions({
    words: 'groups expire-locks',
    args: ['GROUP'],
    help: 'Expire the acquisition locks of a share group in a samsa broker',
    sendsRequests: false,
    options: { ...partitionOptions, offset: { value: 'OFFSET', help: 'Select only this offset' } },
    run: async (call) => {
      const [partition, offset] = [call.integer('partition'), call.integer('offset')]
      const records = { topic: call.value('topic'), partition, offset }
      const json = await call.api.post<Of<typeof Expired>>(
        path`/share-groups/${call.args[0]!}/expire-locks`,
        records,
      )
      return { json, lines: [`expired ${json.expired} locks`] }
    },
  }),
]

export function shareRecordsOutput(json: Of<typeof ShareRecords>) {
  const rows = json.records.map((record) => [
    record.topic,
    record.partition,
    record.offset,
    record.state,
    record.deliveryCount,
    cell(record.value),
  ])
  const names = ['TOPIC', 'PARTITION', 'OFFSET', 'STATE', 'DELIVERED', 'VALUE']
  return { json, lines: table(names, rows) }
}
