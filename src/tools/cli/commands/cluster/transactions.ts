import type { CommandForm } from '../../context/command.ts'
import { cell, partitionsText, table, timeText } from '../../terminal/table.ts'
import { warnIfIncomplete } from '../common/incomplete-listing.ts'

export const transactionCommands: readonly CommandForm[] = [
  {
    words: 'transactions',
    help: 'List transactional IDs and their transactions',
    run: async (call) => {
      const json = await (await call.kafka()).transactions()
      await warnIfIncomplete(call, 'transactions', json.missing)
      const rows = json.transactions.map((each) => [
        each.transactionalId,
        each.state,
        each.producerId,
        each.producerEpoch,
        timeText(each.startedMs),
        partitionsText(each.partitions),
      ])
      const names = ['TRANSACTIONAL-ID', 'STATE', 'PRODUCER', 'EPOCH', 'STARTED', 'PARTITIONS']
      return { json, lines: table(names, rows) }
    },
  },
  {
    words: 'transactions fence',
    args: ['TRANSACTIONAL-ID'],
    help: 'Fence the current producer by bumping its epoch',
    run: async (call) => {
      const [id] = call.args
      const json = await (await call.kafka()).fenceProducer(id!)
      return { json, lines: [`${cell(id)} has epoch ${json.producerEpoch} now`] }
    },
  },
  {
    words: 'transactions abort',
    args: ['TOPIC', 'PARTITION', 'OFFSET'],
    help: 'Abort the hanging transaction that starts at this offset',
    effect: () => 'deletes',
    run: async (call) => (await import('./abort-transaction.ts')).abortHangingTransaction(call),
  },
]
