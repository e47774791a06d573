// @timeout 1800

// Invariant: retriable errors in response to any request change neither the result nor the exit code of a command.
import { t } from '#tap'
import type { Exchange } from '../../../src/network/interceptor.ts'
import { ErrorCode, type ErrorName, isRetriableCode } from '../../../src/protocol/errors.ts'
import { CommandCluster, type RequestHook } from './cluster.ts'
import { samsa } from './command-process.ts'
import { refuse } from './disturbances.ts'

const ROWS = '{"id":1}\n{"id":2}\n'
const RETRIABLE = (Object.keys(ErrorCode) as ErrorName[]).filter((name) =>
  isRetriableCode(ErrorCode[name]),
)
/** The APIs whose requests name a partition that is known to exist. For the others, an unknown topic is an answer. */
const PARTITION_APIS = ['Produce', 'Fetch', 'ListOffsets']

/** The commands, in which NEW is a name that no earlier run has used. */
const COMMANDS = [
  'produce target',
  'import target -',
  'import NEW -',
  'resend source --to target',
  'export source',
  'records source --json',
  'consume source -e',
  'consume source -e -g NEW',
]

/** A Metadata response without topics has no field for an error. */
const canFail = (api: string, { request }: Exchange): boolean =>
  api !== 'ApiVersions' && (request as { topics?: readonly unknown[] | null }).topics?.length !== 0

/** Lets some requests of an API pass, and then returns each retriable error once. */
function failing(api: string, passing: number): RequestHook {
  const errors = RETRIABLE.filter(
    (name) => PARTITION_APIS.includes(api) || !name.startsWith('UNKNOWN_TOPIC'),
  )
  let count = 0
  return (name, exchange) => {
    if (name !== api || !canFail(name, exchange)) return undefined
    const error = errors[count++ - passing]
    return error && refuse(exchange, error)
  }
}

for (const line of COMMANDS) {
  t.test(line, (t) =>
    CommandCluster.run(1, async (cluster) => {
      const topics = ['source', 'target'].map((name) => ({
        name,
        partitions: 1,
        configs: new Map(),
      }))
      await cluster.persist(() => cluster.admin.createTopics(topics))
      await samsa(cluster, ['produce', 'source'], ROWS)
      let runs = 0
      let targetEnd = 0
      /** Returns a description of the result that does not depend on earlier runs. */
      const run = async (hook: RequestHook): Promise<string> => {
        const args = line.replace('NEW', `new-${runs++}`).split(' ')
        cluster.hooks.add(hook)
        const { exitCode, stdout, stderr } = await samsa(cluster, args, ROWS)
        cluster.hooks.delete(hook)
        const added = await samsa(cluster, ['export', 'target', '--from', `${targetEnd}`])
        targetEnd += added.lines.length
        const problems = stderr.replace(/^samsa: reading .*\n/, '')
        const output = stdout.replace(/new-\d+|offsets \d+-\d+/g, '')
        return JSON.stringify({ exitCode, output, problems, added: added.lines.length })
      }
      // The first run creates the internal topics.
      await run(() => undefined)
      const apis: string[] = []
      const expected = await run((api, exchange) => void (canFail(api, exchange) && apis.push(api)))
      t.match(expected, /"exitCode":0/)
      for (const [index, api] of apis.entries()) {
        const earlier = apis.slice(0, index).filter((each) => each === api).length
        t.equal(await run(failing(api, earlier)), expected, `${api} ${earlier + 1}`)
      }
    }),
  )
}
