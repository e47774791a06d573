import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { runTool } from '../../../../../src/tools/cli/kafka-tools/run.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'

// The expected output and files are those of Apache Kafka 4.3.1's storage tool.

const folder = temporaryDirectory(t)
const CLUSTER = ['-t', 'c2Ftc2EtdGVzdC1jbHVzdA']
const DIRECTORY_ID = 'JEXY6aqzQY-32P5TStzaFg'
let files = 0

/** A node's configuration, with a new data directory. */
function node(roles: string, more: Readonly<Record<string, string>> = {}) {
  const path = join(folder, `${files++}.properties`)
  const directory = path.replace('.properties', '')
  const isController = roles.includes('controller')
  const listeners = [
    ...(roles.includes('broker') ? ['PLAINTEXT://127.0.0.1:9092'] : []),
    ...(isController ? ['CONTROLLER://127.0.0.1:9093'] : []),
  ]
  const properties = {
    'process.roles': roles,
    'node.id': '1',
    listeners: listeners.join(','),
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.bootstrap.servers': '127.0.0.1:9093',
    'log.dirs': directory,
    ...more,
  }
  writeFileSync(
    path,
    Object.entries(properties)
      .map(([name, value]) => `${name}=${value}\n`)
      .join(''),
  )
  return { path, directory }
}

async function storage(...args: string[]) {
  const [stdout, stderr]: string[][] = [[], []]
  const code = await runTool('kafka-storage', args, {
    print: (line) => stdout!.push(line),
    printStderr: (line) => stderr!.push(line),
  })
  return { code, stdout: stdout!.join('\n'), stderr: stderr!.join('\n') }
}

const format = (file: string, ...args: string[]) =>
  storage('format', '-c', file, ...CLUSTER, ...args)

/** Extracts the initial feature levels from the output. */
const levelsIn = (stdout: string) =>
  [...stdout.matchAll(/name='([\w.]+)', featureLevel=(\d+)/g)].map(
    ([, name, level]) => `${name}=${level}`,
  )

t.test('storage can be formatted in three quorum modes', async (t) => {
  const formatKind = async (roles: string, ...args: string[]) => {
    const { path, directory } = node(roles)
    const { code, stdout, stderr } = await format(path, ...args)
    t.strictSame([code, stderr], [0, ''])
    const [bootstrap, line] = stdout.split('\n')
    t.match(bootstrap, /^Bootstrap metadata: BootstrapMetadata\(records=\[ApiMessageAndVersion\(/)
    t.match(bootstrap, /\], metadataVersionLevel=30, source=format command\)$/)
    t.ok(line!.endsWith(` ${directory} with metadata.version 4.3-IV0.`))
    return line!.slice('Formatting '.length, line!.indexOf(` ${directory}`))
  }
  const initial = `1@127.0.0.1:9093:${DIRECTORY_ID}`
  const other = `2@127.0.0.1:9094:${DIRECTORY_ID}`
  t.equal(await formatKind('broker,controller', '-s'), 'dynamic metadata voter directory')
  t.equal(await formatKind('controller', '-I', initial), 'dynamic metadata voter directory')
  t.equal(await formatKind('controller', '-I', other), 'dynamic metadata directory')
  t.equal(await formatKind('controller', '-N'), 'metadata directory')
  t.equal(await formatKind('broker'), 'metadata directory')
})

t.test('every directory is formatted, and the metadata directory gets the voters', async (t) => {
  const directories = ['b', 'a'].map((name) => join(folder, name))
  const { path } = node('controller', { 'log.dirs': directories.join(',') })
  const { stdout } = await format(path, '--initial-controllers', `1@[::1]:9093:${DIRECTORY_ID}`)
  const [b, a] = directories
  t.strictSame(stdout.split('\n').slice(1), [
    `Formatting data directory ${a} with metadata.version 4.3-IV0.`,
    `Formatting dynamic metadata voter directory ${b} with metadata.version 4.3-IV0.`,
  ])
  t.strictSame(readdirSync(a!), ['bootstrap.checkpoint', 'meta.properties'])
  t.strictSame(readdirSync(b!), ['__cluster_metadata-0', 'bootstrap.checkpoint', 'meta.properties'])
  t.match(
    readFileSync(join(b!, 'meta.properties'), 'utf8'),
    /^#\n#\w{3} \w{3} \d\d \d\d:\d\d:\d\d UTC \d{4}\nnode\.id=1\ndirectory\.id=JEXY6aqzQY-32P5TStzaFg\nversion=1\ncluster\.id=c2Ftc2EtdGVzdC1jbHVzdA\n$/,
  )
  t.strictSame(await storage('info', '-c', path), {
    code: 0,
    stdout: `Found log directories:\n  ${a}\n  ${b}\n\nFound metadata: {cluster.id=c2Ftc2EtdGVzdC1jbHVzdA, directory.id=${idIn(a!)}, node.id=1, version=1}\n`,
    stderr: '',
  })
})

const idIn = (directory: string) =>
  /directory\.id=(\S+)/.exec(readFileSync(join(directory, 'meta.properties'), 'utf8'))![1]

t.test('feature levels come from a release, from explicit features, or both', async (t) => {
  const cases: readonly (readonly [args: string, version: string, levels: string])[] = [
    ['-r 3.9', '3.9-IV0', 'metadata.version=21'],
    ['-r 3.3', '3.3-IV3', 'metadata.version=7'],
    ['-f metadata.version=20', '3.8-IV0', 'metadata.version=20'],
    ['-r 3.5 -f transaction.version=1', '3.5-IV2', 'metadata.version=11 transaction.version=1'],
    ['-r 4.0.1', '4.0-IV3', 'metadata.version=25 group.version=1 transaction.version=2'],
    [
      '-f group.version=0 -f kraft.version=1',
      '4.3-IV0',
      'metadata.version=30 eligible.leader.replicas.version=1 share.version=1 streams.version=1 transaction.version=2',
    ],
  ]
  for (const [args, version, levels] of cases) {
    const { stdout } = await format(node('controller').path, '-s', ...args.split(' '))
    t.equal(levelsIn(stdout).join(' '), levels, args)
    t.ok(stdout.endsWith(` with metadata.version ${version}.`), args)
  }
})

t.test('invalid arguments are rejected with a reason', async (t) => {
  const [controller, broker] = [node('controller').path, node('broker').path]
  const configured = node('controller', { 'controller.quorum.voters': '1@127.0.0.1:9093' }).path
  const dynamic = 'For dynamic controllers support, try'
  const cases: readonly (readonly [file: string, args: readonly string[], stderr: string])[] = [
    [
      controller,
      [],
      'Because controller.quorum.voters is not set on this controller, you must specify one of the following: --standalone, --initial-controllers, or --no-initial-controllers.',
    ],
    [
      configured,
      ['-s'],
      'You cannot specify controller.quorum.voters and format the node with --initial-controllers or --standalone. If you want to use dynamic quorum, please remove controller.quorum.voters and specify controller.quorum.bootstrap.servers instead.',
    ],
    [broker, ['-s'], 'You can only use --standalone on a controller.'],
    [controller, ['-I', '1@h:1'], 'No colon following port could be found.'],
    [controller, ['-I', '1'], 'No @ found in dynamic voter string.'],
    [controller, ['-I', '@x'], 'Invalid @ at beginning of dynamic voter string.'],
    [controller, ['-I', '1@'], 'No hostname found after node id.'],
    [controller, ['-I', 'x@h:1:a'], 'Failed to parse node id in dynamic voter string.'],
    [controller, ['--in=-1@h:1:a'], 'Invalid negative node id -1 in dynamic voter string.'],
    [controller, ['-I', '1@h:99999:a'], 'Invalid port 99999 in dynamic voter string.'],
    [controller, ['-I', '1@h:1:bad'], 'Failed to parse directory ID in dynamic voter string.'],
    [controller, ['-I', ','], 'No voters given.'],
    [
      controller,
      ['-I', `1@h:1:${DIRECTORY_ID},1@h:2:${DIRECTORY_ID}`],
      'Node id 1 was specified more than once.',
    ],
    [
      controller,
      ['-s', '-f', 'metadata.version=20', '-r', '3.9'],
      'Use --release-version instead of --feature metadata.version=X to avoid ambiguity.',
    ],
    [
      controller,
      ['-s', '-f', 'metadata.version=34'],
      'metadata.version 4.5-IV0 is not yet stable.',
    ],
    [
      controller,
      ['-s', '-f', 'metadata.version=5'],
      'No MetadataVersion with feature level 5. Valid feature levels are from 7 to 34.',
    ],
    [
      controller,
      ['-s', '-f', 'kraft.version=0'],
      `Cannot set kraft.version to 0 if controller.quorum.voters is empty and one of the flags --standalone, --initial-controllers, or --no-initial-controllers is used. ${dynamic} removing the --feature flag for kraft.version.`,
    ],
    [
      configured,
      ['-f', 'kraft.version=1'],
      `Cannot set kraft.version to 1 unless controller.quorum.voters is empty and one of the flags --standalone, --initial-controllers, or --no-initial-controllers is used. ${dynamic} using one of --standalone, --initial-controllers, or --no-initial-controllers and removing controller.quorum.voters.`,
    ],
    [
      controller,
      ['-s', '-f', 'nope=1'],
      'Unsupported feature: nope. Supported features are: eligible.leader.replicas.version, group.version, kraft.version, share.version, streams.version, transaction.version',
    ],
    [
      controller,
      ['-s', '-f', 'group.version=x'],
      "Can't parse feature=level string group.version=x: unable to parse x as a short.",
    ],
    [controller, ['-s', '-f', 'group.version=2'], 'No feature:group.version with feature level 2'],
    [
      controller,
      ['-s', '-r', '3.9', '-f', 'eligible.leader.replicas.version=1'],
      'eligible.leader.replicas.version could not be set to 1 because it depends on metadata.version level 23',
    ],
    [
      controller,
      ['-s', '-r', '3.4', '-S', 'SCRAM-SHA-256=[name=a,password=p]'],
      'SCRAM is only supported in metadata.version 3.5-IV2 or later.',
    ],
  ]
  for (const [file, args, stderr] of cases) {
    t.strictSame(await format(file, ...args), { code: 1, stdout: '', stderr }, args.join(' '))
  }
  t.match(
    (await format(controller, '-s', '-r', '4.5-IV0')).stderr,
    /^Unknown metadata\.version '4\.5-IV0'\. Supported metadata\.version are: 3\.3-IV3, .*, 4\.4-IV2$/,
  )
})

t.test('already formatted directories are detected', async (t) => {
  const { path, directory } = node('controller')
  await format(path, '-N')
  t.strictSame(await format(path, '-N'), {
    code: 1,
    stdout: '',
    stderr: `Log directory ${directory} is already formatted. Use --ignore-formatted to ignore this directory and format the others.`,
  })
  const already = {
    code: 0,
    stdout: 'All of the log directories are already formatted.',
    stderr: '',
  }
  t.strictSame(await format(path, '-Ng'), already)
  t.match(await storage('format', '-c', path, '-Ngt', 'other'), {
    code: 1,
    stderr: `Invalid cluster.id in: ${directory}/meta.properties. Expected other, but read c2Ftc2EtdGVzdC1jbHVzdA`,
  })
  const file = join(folder, 'file')
  writeFileSync(file, '')
  const broken = node('controller', { 'log.dirs': file }).path
  t.strictSame(await format(broken, '-N'), {
    code: 1,
    stdout: `I/O error trying to read log directory ${file}. Ignoring...`,
    stderr: 'No available log directories to format.',
  })
  t.strictSame(await storage('info', '-c', broken), {
    code: 1,
    stdout: `Found problem:\n  ${file} is not a directory\n`,
    stderr: '',
  })
})

t.test('usage errors and informational commands need no cluster', async (t) => {
  const errorLine = async (...args: string[]) => (await storage(...args)).stderr.split('\n').at(-1)
  t.equal(await errorLine(), 'kafka-storage: error: too few arguments')
  t.match(
    await errorLine('nope'),
    /: error: invalid choice: 'nope' \(choose from 'info', 'format', /,
  )
  t.match(await errorLine('info'), /: error: argument --config\/-c is required$/)
  t.match(await errorLine('random-uuid', 'x'), /: error: unrecognized arguments: 'x'$/)
  t.match(
    await errorLine('format', '-sN'),
    /: error: argument --no-initial-controllers\/-N: not allowed with argument --standalone\/-s$/,
  )
  t.match(
    await errorLine('format', '-t'),
    /: error: argument --cluster-id\/-t: expected one argument$/,
  )
  const usage = (await storage('format')).stderr.split('\n').slice(0, -1)
  t.strictSame(usage, [
    'usage: kafka-storage format [-h] --config CONFIG --cluster-id CLUSTER_ID',
    '                     [--add-scram ADD_SCRAM] [--ignore-formatted]',
    '                     [--release-version RELEASE_VERSION]',
    '                     [--feature FEATURE] [--standalone |',
    '                     --no-initial-controllers |',
    '                     --initial-controllers INITIAL_CONTROLLERS]',
  ])
  t.match(await storage('format', '--help'), {
    code: 0,
    stderr: '',
    stdout: /--cluster-id CLUSTER_ID, -t/,
  })
  t.match(await storage('random-uuid'), { code: 0, stdout: /^\w[\w-]{21}$/ })
  t.strictSame((await storage('version-mapping', '-r', '4.1')).stdout.split('\n'), [
    'metadata.version=27 (4.1)',
    'kraft.version=1',
    'transaction.version=2',
    'group.version=1',
    'eligible.leader.replicas.version=1',
    'share.version=0',
    'streams.version=0',
  ])
  const features = ['eligible.leader.replicas.version=1', 'metadata.version=31', 'group.version=0']
  t.strictSame(
    (
      await storage('feature-dependencies', ...features.flatMap((each) => ['-f', each]))
    ).stdout.split('\n'),
    [
      'eligible.leader.replicas.version=1 requires:',
      '    metadata.version=23 (4.0-IV1)',
      'metadata.version=31 (4.4-IV0) has no dependencies.',
      'group.version=0 has no dependencies.',
    ],
  )
  t.equal(await errorLine('feature-dependencies', '-f', 'a=1'), 'Unknown feature: a')
})

t.test('samsa format works with defaults', async (t) => {
  const data = join(folder, 'own')
  const samsa = (...args: string[]) =>
    runCommand('format', ['--data-dir', data, ...args], {}, () => {})
  const [line] = await samsa()
  t.match(line, /^The cluster's id is [\w-]{22}\.$/)
  t.strictSame(await samsa('-g'), [], 'the existing cluster id is reused')
  const voting = ['--data-dir', join(folder, 'voting'), '--standalone', '--json', '-t', 'mine']
  t.strictSame(await runCommand('format', voting, {}), [
    JSON.stringify({ clusterId: 'mine', directories: [join(folder, 'voting')] }),
  ])
  t.ok(readdirSync(join(folder, 'voting')).includes('__cluster_metadata-0'))
  await t.rejects(
    samsa('--standalone', '-N'),
    /cannot be used with --no-initial-controllers \(see 'samsa format --help/,
  )
  const joining = ['--data-dir', join(folder, 'joining'), '-N']
  await t.rejects(
    runCommand('format', joining, {}),
    /requires --cluster-id; look it up with samsa tool/,
  )
})

t.test('SCRAM credentials are redacted in the output', async (t) => {
  const user = 'SCRAM-SHA-512=[name=alice,password=alice-secret]'
  const { stdout } = await format(node('controller').path, '-s', '--add-scram', user)
  t.match(
    stdout,
    /UserScramCredentialRecord\(name='alice', mechanism=2, salt=\(redacted\), storedKey=\(redacted\), serverKey=\(redacted\), iterations=4096\) at version 0/,
  )
})
