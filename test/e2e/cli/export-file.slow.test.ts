import fs from 'node:fs'
import { join } from 'node:path'
import { type Test, t } from '#tap'
import { startBroker } from '../../../src/index.ts'
import { directoryWith } from '../../support/files.ts'
import { skipUnlessLinux } from '../../support/platform.ts'
import { Samsa } from '../../support/samsa-command.ts'
import { until } from '../../support/until.ts'

const LINUX = skipUnlessLinux('needs bash and signals')
const PREVIOUS = 'previous\n'
const records = [0, 1].map((partition) => ({ partition, value: 'x'.repeat(2000) }))
const broker = await startBroker({ seed: { topics: { t: { partitions: 2, records } } } })
t.teardown(() => broker.close())

function setUp(t: Test) {
  const directory = directoryWith(t, { backup: PREVIOUS })
  const args = ['export', 't', '-b', broker.bootstrapServers]
  return {
    names: () => fs.readdirSync(directory),
    read: (name: string) => fs.readFileSync(join(directory, name), 'utf8'),
    /** Runs a script in which "$@" is the command without a file. */
    start: (script: string) => {
      const shell = ['bash', '-ec', script, 'bash', process.execPath]
      return new Samsa(t, directory, args, { NODE_DISABLE_COMPILE_CACHE: '1' }, shell)
    },
  }
}

t.test('a failed export keeps the previous file', LINUX, async (t) => {
  const { names, read, start } = setUp(t)
  const command = start('ulimit -f 1; "$@" backup')
  t.equal(await command.ended(), 1)
  t.match(command.stderr, /EFBIG.*backup is unchanged/)
  t.equal(read('backup'), PREVIOUS)
  t.strictSame(names(), ['backup'])
})

t.test('an interrupted export reports its result', LINUX, async (t) => {
  const hold = broker.faults.hold('t', { partition: 1 })
  t.teardown(() => hold.stop())
  for (const [file, message, remaining] of [
    ['backup', /interrupted.*backup is unchanged/, ['backup']],
    ['new', /interrupted.*incomplete/, ['backup', 'new']],
  ] as const) {
    const { names, read, start } = setUp(t)
    const command = start(`exec "$@" ${file}`)
    await until(() => names().some((name) => read(name).includes('xxx')), 'the first record')
    t.equal(await command.kill('SIGINT'), null, 'the signal also ends a shell loop')
    t.match(command.stderr, message)
    t.equal(read('backup'), PREVIOUS)
    t.strictSame(names(), remaining)
  }
})

t.test('an export keeps links, permissions and descriptors', LINUX, async (t) => {
  for (const script of [
    'chmod 640 backup; ln -s backup link; "$@" link; [[ -L link && $(stat -c %a backup) = 640 ]]',
    'ln backup link; "$@" link',
    'exec 3<> backup; "$@" /dev/fd/3; [[ /dev/fd/3 -ef backup ]]',
  ]) {
    const { names, read, start } = setUp(t)
    t.equal(await start(script).ended(), 0, script)
    t.match(read('backup'), /^(\{.*xxx.*\n){2}$/)
    t.strictSame(
      names().filter((name) => name !== 'link'),
      ['backup'],
    )
  }
})

t.test('a .gz file is compressed, and /dev/stdout gets only the records', LINUX, async (t) => {
  for (const script of [
    '"$@" new.jsonl.gz; "$@" new.jsonl.gz; gunzip < new.jsonl.gz > backup',
    '"$@" /dev/stdout > backup',
  ]) {
    const { read, start } = setUp(t)
    t.equal(await start(script).ended(), 0, script)
    t.match(read('backup'), /^(\{.*xxx.*\n){2}$/)
  }
  const command = setUp(t).start('"$@" new.jsonl.zst')
  t.equal(await command.ended(), 2)
  t.match(command.stderr, /new.jsonl.zst: .* only with gzip, so use the extension \.gz/)
})
