import type {
  Evicted,
  FaultModel,
  Faults,
  Rebalanced,
  Redelivered,
} from '../../../embedded/control/models.ts'
import { parseFault } from '../../../embedded/faults/fault-text.ts'
import type { Of } from '../../../http/schema.ts'
import { type CommandForm, withOptions } from '../../context/command.ts'
import { path } from '../../context/control-client.ts'
import { UsageError } from '../../parsing/usage.ts'
import { cell, table } from '../../terminal/table.ts'

export const faultCommands: readonly CommandForm[] = [
  {
    words: 'faults',
    help: 'List active faults',
    run: async ({ api }) => {
      const json = await api.get<Of<typeof Faults>>('/faults')
      return { json, lines: faultTable(json.faults) }
    },
  },
  {
    words: 'faults add',
    args: ['FAULT'],
    help: 'Inject a fault, given as JSON or like error:Produce:NOT_LEADER_OR_FOLLOWER,topic=orders,times=2',
    run: async ({ api, args: [text] }) =>
      faultOutput(await api.post('/faults', parseFaultArgument(text!))),
  },
  {
    words: 'faults show',
    args: ['ID'],
    help: 'Show a fault and how often it has fired',
    run: async ({ api, args: [id] }) => faultOutput(await api.get(path`/faults/${id!}`)),
  },
  {
    words: 'faults stop',
    args: ['ID'],
    help: 'Stop a fault',
    run: async ({ api, args: [id] }) => faultOutput(await api.delete(path`/faults/${id!}`)),
  },
  {
    words: 'faults resume',
    args: ['ID'],
    help: 'Let the requests at a breakpoint proceed, without stopping the fault',
    run: async ({ api, args: [id] }) => faultOutput(await api.post(path`/faults/${id!}/resume`)),
  },
  {
    words: 'faults rebalance',
    args: ['GROUP'],
    help: 'Start a rebalance of a group',
    run: async ({ api, args: [group] }) => {
      const json = await api.post<Of<typeof Rebalanced>>(path`/groups/${group!}/rebalance`)
      return { json, lines: [`started a rebalance of ${json.members} members`] }
    },
  },
  withOptions({
    words: 'faults evict',
    args: ['GROUP'],
    help: 'Remove members from a group, as a session timeout would',
    options: {
      member: { value: 'ID', help: 'Select only this member' },
      'client-id': { value: 'ID', help: 'Select only members with this client id' },
    },
    run: async (call) => {
      const members = { memberId: call.value('member'), clientId: call.value('client-id') }
      const json = await call.api.post<Of<typeof Evicted>>(
        path`/groups/${call.args[0]!}/evict`,
        members,
      )
      return { json, lines: [`evicted ${json.members} members`] }
    },
  }),
  withOptions({
    words: 'faults redeliver',
    args: ['GROUP'],
    help: 'Make a running group consume records again',
    options: {
      topic: { value: 'TOPIC', help: 'Select only this topic' },
      partition: { value: 'N', help: 'Select only this partition' },
      offset: { value: 'OFFSET', help: 'Start at this offset (default: the log start offset)' },
    },
    run: async (call) => {
      const [partition, offset] = [call.integer('partition'), call.integer('offset')]
      const records = { topic: call.value('topic'), partition, offset }
      const json = await call.api.post<Of<typeof Redelivered>>(
        path`/groups/${call.args[0]!}/redeliver`,
        records,
      )
      return { json, lines: [`rewound ${json.partitions} partitions`] }
    },
  }),
  {
    words: 'faults clear',
    help: 'Stop all faults',
    run: async ({ api }) => ({ json: await api.delete('/faults'), lines: ['stopped all faults'] }),
  },
]

/** @throws UsageError */
function parseFaultArgument(text: string) {
  try {
    return parseFault(text)
  } catch (error) {
    throw new UsageError((error as Error).message)
  }
}

export const faultOutput = (json: Of<typeof FaultModel>) => ({ json, lines: faultTable([json]) })

function faultTable(faults: readonly Of<typeof FaultModel>[]): readonly string[] {
  const rows = faults.map(({ id, spec, calls, hits, isActive }) => {
    const { kind, ...rest } = spec
    return [id, kind, cell(JSON.stringify(rest)), calls, hits, isActive ? 'yes' : 'no']
  })
  return table(['ID', 'KIND', 'SPEC', 'CALLS', 'HITS', 'ACTIVE'], rows)
}
