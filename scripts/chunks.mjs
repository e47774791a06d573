// Usage: npm run chunks. Runs the most frequent uses of dist/, and lists the modules that they evaluate in
// scripts/build/chunks.json. Modules that the same uses need share a chunk, so a start reads few files.
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'

const home = mkdtempSync(join(tmpdir(), 'samsa-chunks-'))
const project = resolve('test/packaging/runtimes/project')
const variables = { XDG_STATE_HOME: home, TMPDIR: home }

function run(use, ...args) {
  const env = { ...variables, NODE_V8_COVERAGE: join(home, use) }
  return execFileSync(process.execPath, args, { cwd: home, env, encoding: 'utf8' })
}
const samsa = (use, line) => run(use, resolve('dist/cli.cjs'), ...line.split(' '))

/** Starts a broker, runs each command line against it, and stops it. */
function withBroker(use, options, lines) {
  samsa(use, `start --port 0 --background ${options}`)
  try {
    variables.SAMSA_BOOTSTRAP = JSON.parse(samsa('other', 'status --json')).brokers[0].addresses
    for (const line of lines) samsa('client', line)
  } finally {
    samsa('other', 'stop')
  }
}

/** Lists the modules that a use has evaluated. esbuild names the function of a module after its path. */
const modulesOf = (use) =>
  readdirSync(join(home, use))
    .flatMap((file) => JSON.parse(readFileSync(join(home, use, file), 'utf8')).result)
    .flatMap((script) => script.functions)
    .filter(({ functionName, ranges }) => functionName.startsWith('src/') && ranges[0].count > 0)
    .map(({ functionName }) => functionName)

withBroker('start', '--data-dir data', ['topics'])
withBroker('start', '--memory --profile test --control-port 0 --json', [])
withBroker('other', '--memory', ['records produce orders a', 'records orders', 'topics', 'groups'])
run('library', join(project, 'first.cjs'))
run('test', join(project, 'ordinary.cjs'))

const uses = ['client', 'library', 'start'].map((name) => ({ name, paths: modulesOf(name) }))
// The rest of a test has its own chunks, which do not delay `startBroker()`.
const rest = modulesOf('test').filter((path) => !uses[1].paths.includes(path))
uses.push({ name: 'test', paths: rest })
const chunks = {}
for (const path of new Set(uses.flatMap(({ paths }) => paths).sort())) {
  const names = uses.filter(({ paths }) => paths.includes(path)).map(({ name }) => name)
  chunks[names.join('-')] = [...(chunks[names.join('-')] ?? []), path]
}
writeFileSync('scripts/build/chunks.json', `${JSON.stringify(chunks, null, 2)}\n`)
rmSync(home, { recursive: true })
