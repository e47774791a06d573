import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { startBroker } from '../../../../../src/index.ts'
import { runTool } from '../../../../../src/tools/cli/kafka-tools/run.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'

// The expected output is that of Apache Kafka 4.3.1's tools.

const broker = await startBroker({ profile: 'kafka' })
t.teardown(() => broker.close())
const folder = temporaryDirectory(t)
const DIRECTORY_ID = 'JEXY6aqzQY-32P5TStzaFg'
const SERVER = ['--bootstrap-server', broker.bootstrapServers]

async function run(tool: string, ...args: string[]) {
  const [stdout, stderr]: string[][] = [[], []]
  const code = await runTool(`kafka-${tool}`, args, {
    print: (line) => stdout!.push(line),
    printStderr: (line) => stderr!.push(line),
  })
  return { code, stdout: stdout!.join('\n'), stderr: stderr!.join('\n') }
}

const features = (...args: string[]) => run('features', ...SERVER, ...args)
const quorum = (...args: string[]) => run('metadata-quorum', ...SERVER, ...args)

/** Writes a properties file and returns its path. */
function file(name: string, properties: Readonly<Record<string, string>>): string {
  const path = join(folder, name)
  const lines = Object.entries(properties).map(([key, value]) => `${key}=${value}\n`)
  writeFileSync(path, lines.join(''))
  return path
}

t.test('kafka-features lists the features', async (t) => {
  const { code, stdout } = await features('describe')
  t.equal(code, 0)
  const lines = stdout.replace(/Epoch: \d+$/gm, 'Epoch: N').split('\n')
  t.equal(lines.length, 7)
  t.equal(
    lines[3],
    'Feature: metadata.version                          SupportedMinVersion: 3.3-IV3          SupportedMaxVersion: 4.4-IV2          FinalizedVersionLevel: 4.3-IV0          Epoch: N',
  )
  t.equal(
    lines[6],
    'Feature: transaction.version                       SupportedMinVersion: 0                SupportedMaxVersion: 2                FinalizedVersionLevel: 2                Epoch: N',
  )
})

t.test('kafka-features changes levels', async (t) => {
  const cases: readonly (readonly [args: string, code: number, stdout: string, stderr?: string])[] =
    [
      ['upgrade --feature group.version=1', 0, 'group.version was upgraded to 1.'],
      [
        'upgrade --feature group.version=9',
        1,
        'Could not upgrade group.version to 9. The update failed for all features since the following feature had an error: Invalid update version 9 for feature group.version. Local controller 1 only supports versions 0-1',
        '1 out of 1 operation(s) failed.',
      ],
      [
        'downgrade --feature transaction.version=0 --dry-run',
        0,
        'transaction.version can be downgraded to 0.',
      ],
      ['disable --feature share.version', 0, 'share.version was disabled.'],
      [
        'upgrade --metadata 4.3',
        0,
        ' `metadata` flag is deprecated and may be removed in a future release.\nmetadata.version was upgraded to 30.',
      ],
      ['disable', 1, '', 'You must specify at least one feature to disable'],
      [
        'upgrade --release-version 4.3 --feature a=1',
        1,
        '',
        'Can not specify `release-version` with other feature flags.',
      ],
      ['upgrade --feature a=1 --feature a=1', 1, '', 'Feature a was specified more than once.'],
    ]
  for (const [args, code, stdout, stderr = ''] of cases) {
    t.strictSame(await features(...args.split(' ')), { code, stdout, stderr }, args)
  }
  t.equal(
    (await run('features', 'describe')).stderr,
    'Command line error: You must specify either --bootstrap-controller or --bootstrap-server.. Type --help for help.',
  )
  t.match(await run('features', 'version-mapping'), { code: 0, stdout: /^metadata\.version=30 / })
})

t.test('kafka-metadata-quorum describes the quorum', async (t) => {
  const { stdout } = await quorum('describe', '--status')
  const titles = stdout.split('\n').map((line) => line.slice(0, 24).trim())
  t.strictSame(titles, [
    ...['ClusterId:', 'LeaderId:', 'LeaderEpoch:', 'HighWatermark:'],
    ...['MaxFollowerLag:', 'MaxFollowerLagTimeMs:', 'CurrentVoters:', 'CurrentObservers:'],
  ])
  t.match(stdout, /^LeaderId: {15}1$/m)
  t.match(stdout, /^CurrentVoters: {10}\[\{"id": 1, "endpoints": \["CONTROLLER:\/\//m)
  const table = await quorum('describe', '--replication', '--human-readable')
  const [head, leader] = table.stdout.split('\n')
  t.match(head, /^NodeId\tDirectoryId +\tLogEndOffset\tLag\tLastFetchTimestamp\tLastCaughtUpTimes/)
  t.match(leader, /^1 {5}\t\S{22}\t\d+ +\t0 {2}\t\d+ ms ago +\t\d+ ms ago +\tLeader\t$/)
  for (const [args, stderr] of [
    ['', 'One of --status or --replication must be specified with describe sub-command'],
    [
      '--status --replication',
      'Only one of --status or --replication should be specified with describe sub-command',
    ],
    [
      '--status --human-readable',
      'The option --human-readable is only supported along with --replication',
    ],
  ] as const) {
    t.match(await quorum('describe', ...args.split(' ').filter(Boolean)), { code: 1, stderr })
  }
  t.match((await run('metadata-quorum', 'describe')).stderr, /: error: one of the arguments --boot/)
})

t.test('kafka-metadata-quorum reports the controller that it would add or remove', async (t) => {
  const directory = join(folder, 'data')
  mkdirSync(directory)
  const controller = {
    'node.id': '2',
    'process.roles': 'controller',
    'controller.listener.names': 'CONTROLLER',
    listeners: 'CONTROLLER://:9093',
    'log.dirs': directory,
  }
  const add = (config: string) => quorum('--command-config', config, 'add-controller', '--dry-run')
  const complete = file('2.properties', controller)
  t.match((await add(complete)).stderr, `Unable to read meta.properties from ${directory}`)
  writeFileSync(
    join(directory, 'meta.properties'),
    `version=1\nnode.id=2\ncluster.id=a\ndirectory.id=${DIRECTORY_ID}\n`,
  )
  t.strictSame(await add(complete), {
    code: 0,
    stdout: `DRY RUN of adding controller 2 with directory id ${DIRECTORY_ID} and endpoints: CONTROLLER://localhost:9093`,
    stderr: '',
  })
  const valid = 'Is this a valid controller configuration file?'
  t.match(await add(file('empty.properties', {})), {
    code: 1,
    stderr: `node.id not found in configuration file. ${valid}`,
  })
  t.match(await add(file('broker.properties', { ...controller, 'process.roles': 'broker' })), {
    stderr: `process.roles did not contain 'controller' in configuration file. ${valid}`,
  })
  t.match(await add('nowhere'), { stderr: 'Properties file nowhere does not exists!' })

  const remove = (id: string, ...args: string[]) => quorum('remove-controller', '-i', id, ...args)
  t.strictSame(await remove('2', '-d', DIRECTORY_ID, '--dry-run'), {
    code: 0,
    stdout: `DRY RUN of removing  KRaft controller 2 with directory id ${DIRECTORY_ID}`,
    stderr: '',
  })
  t.match(await remove('2', '-d', 'bad'), {
    stderr:
      'Failed to parse --controller-directory-id: Input string `bad` decoded as 2 bytes, which is not equal to the expected 16 bytes of a base64-encoded UUID',
  })
  t.match(await remove('-2', '-d', 'bad'), { stderr: 'Invalid negative --controller-id: -2' })
  t.match(
    (await remove('2')).stderr,
    /: error: argument --controller-directory-id\/-d is required$/,
  )
  t.match(await remove('2', '-d', DIRECTORY_ID), {
    code: 1,
    stderr:
      /^org\.apache\.kafka\.common\.errors\.UnsupportedVersionException: Cluster doesn't support removing voter because the kraft\.version feature is 0/,
  })
})
