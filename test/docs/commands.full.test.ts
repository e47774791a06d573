// @tools namespaces curl jq zsh fish kafka
// @weight 2
// @timeout 1800

// Runs the documented commands as written, on their own ports. `commands/prepare.sh` provides what they assume.
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { t } from '#tap'
import { createCommands } from '../support/apache-kafka/shell-commands.ts'
import { MAIN } from '../support/samsa-command.ts'
import { runInSandbox } from '../support/sandbox.ts'
import { temporaryDirectory } from '../support/teardown.ts'
import { pairs } from '../support/wire/frames.ts'
import { pcapngOf } from '../support/wire/pcap.ts'
import { documentedExamples, NOT_RUN } from './commands/examples.ts'

// The command is copied, because another part writes the playground next to the original.
const dist = mkdtempSync(resolve('build/documented-'))
t.teardown(() => rmSync(dist, { recursive: true }))
cpSync(dirname(MAIN), dist, { recursive: true })
const { writePlaygroundAsset } = await import(
  pathToFileURL('scripts/build/playground-site.ts').href
)
await writePlaygroundAsset('.', dist)
const environment = {
  ROOT: resolve('.'),
  DIST: dist,
  BIN: createCommands(dist, join(dist, 'cli.cjs')),
  XDG_CACHE_HOME: join(dist, 'cache'),
}

const { start } = JSON.parse(readFileSync('package.json', 'utf8')).scripts
const requests = [...pairs(1)]
  .slice(0, 20)
  .map(({ request }, connection) => ({ connection, isRequest: true, bytes: request }))
const commonFiles = Object.entries({
  'capture.pcapng': pcapngOf(requests),
  'package.json': JSON.stringify({ type: 'module', scripts: { start, test: './check' } }),
})

t.jobs = 4
for (const { at, commands, files } of documentedExamples()) {
  const runnable = commands.filter((command) => !NOT_RUN.some(([pattern]) => pattern.test(command)))
  if (runnable.length === 0) continue
  t.test(at, async (t) => {
    const home = temporaryDirectory(t)
    mkdirSync(join(home, 'files'))
    for (const [name, content] of commonFiles) writeFileSync(join(home, 'files', name), content)
    for (const [name, text] of files) writeFileSync(join(home, 'files', name), `${text}\n`)
    const command = ['bash', resolve('test/docs/commands/run.sh'), ...runnable]
    const { code, stdout, stderr } = await runInSandbox(home, command, environment)
    t.equal(code, 0, 'the commands succeed', { output: (stdout + stderr).slice(-1500) })
  })
}
