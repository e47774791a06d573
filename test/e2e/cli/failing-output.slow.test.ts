import { statSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { startBroker } from '../../../src/index.ts'
import { skipUnlessLinux } from '../../support/platform.ts'
import { Samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'

t.test(
  'only a closed pipe ends a command quietly',
  skipUnlessLinux('needs /dev/full'),
  async (t) => {
    const records = Array.from({ length: 300 }, () => ({ value: 'x'.repeat(1000) }))
    const broker = await startBroker({ seed: { topics: { t: { records } } } })
    t.teardown(() => broker.close())
    const directory = temporaryDirectory(t)
    const run = async (line: string, script: string) => {
      const args = [...line.split(' '), '--bootstrap-server', broker.bootstrapServers]
      const shell = ['bash', '-o', 'pipefail', '-c', script, 'bash', process.execPath]
      const command = new Samsa(t, directory, args, { NODE_DISABLE_COMPILE_CACHE: '1' }, shell)
      return { exitCode: await command.ended(), stderr: command.stderr }
    }
    const tool = 'tool kafka-console-consumer --topic t --from-beginning'
    for (const line of ['export t', 'consume t -g g', 'topics', tool]) {
      t.match(await run(line, '"$@" > /dev/full'), { exitCode: 1, stderr: /stdout: ENOSPC/ }, line)
    }
    t.equal((await run('consume t -g g', 'ulimit -f 1; "$@" > file')).exitCode, 1)
    t.equal(await broker.group('g').lag('t'), 300)

    // The limit shortens the only write, which does not fail.
    const short = await run('export t --max 2', 'ulimit -f 1; "$@" > file')
    t.match(short, { exitCode: 1, stderr: /stdout: EFBIG.*incomplete/ })
    t.equal(statSync(join(directory, 'file')).size, 1024)

    t.equal((await run('topics --unknown', '"$@" 2> /dev/full')).exitCode, 2)

    for (const line of ['export t', 'consume t -g g']) {
      t.strictSame(await run(line, '"$@" | head -n 1'), { exitCode: 0, stderr: '' }, line)
    }
  },
)
