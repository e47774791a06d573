// @tools npm

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import {
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { type Test, t } from '#tap'
import { fakeVersions } from '../support/fake-versions.ts'
import { skipOnWindows } from '../support/platform.ts'
import { temporaryDirectory } from '../support/teardown.ts'
import { mustRun, runWithoutTap } from './examples/package.ts'

const SCRIPT = pathToFileURL('scripts/build/if-changed.ts').href
const { buildIfChanged, productInputs } = await import(SCRIPT)

/** Creates and builds a project whose build copies its sources. */
async function builtProject(t: Test) {
  const root = temporaryDirectory(t)
  const path = (name: string) => join(root, name)
  for (const folder of ['src/deep', 'node_modules/tool'])
    mkdirSync(path(folder), { recursive: true })
  writeFileSync(path('package.json'), '{ "devDependencies": { "tool": "*" } }')
  writeFileSync(path('src/deep/a'), 'one')
  const rebuilds = async () => {
    let hasBuilt = false
    await buildIfChanged(path('dist'), productInputs(root), async (folder: string) => {
      hasBuilt = true
      cpSync(path('src'), folder, { recursive: true })
    })
    return hasBuilt
  }
  t.ok(await rebuilds(), 'the first build')
  return { root, path, rebuilds }
}

t.test('a build is reused until an input or an output changes', async (t) => {
  const { path, rebuilds } = await builtProject(t)
  const changes = {
    'an edit of the same length': () => writeFileSync(path('src/deep/a'), 'two'),
    'a new source': () => writeFileSync(path('src/b'), ''),
    'a renamed source': () => renameSync(path('src/b'), path('src/c')),
    'a deleted source': () => rmSync(path('src/c')),
    'an installed package': () => writeFileSync(path('node_modules/tool/package.json'), '{}'),
    'a deleted output': () => rmSync(path('dist/deep/a')),
  }
  for (const [name, change] of Object.entries(changes)) {
    change()
    t.strictSame([await rebuilds(), await rebuilds()], [true, false], name)
  }
  t.strictSame(readdirSync(path('dist')), ['.digest', 'deep'])
  t.equal(readFileSync(path('dist/deep/a'), 'utf8'), 'two')
})

t.test('a failed build leaves the previous one', async (t) => {
  const { root, path, rebuilds } = await builtProject(t)
  const before = readdirSync(root)
  const fail = () => Promise.reject(new Error('syntax error'))
  await t.rejects(buildIfChanged(path('dist'), [], fail), { message: 'syntax error' })
  t.strictSame(readdirSync(root), before)
  t.notOk(await rebuilds())
})

t.test('Ctrl-C leaves the previous build', skipOnWindows('needs a signal handler'), async (t) => {
  const { root, rebuilds } = await builtProject(t)
  const before = readdirSync(root)
  const program = `import { buildIfChanged } from '${SCRIPT}'
    await buildIfChanged('dist', [], () => new Promise(() => setInterval(console.log, 10)))`
  const child = spawn(process.execPath, ['--input-type=module', '-e', program], { cwd: root })
  await once(child.stdout, 'data')
  child.kill('SIGINT')
  t.strictSame(await once(child, 'exit'), [130, null])
  t.strictSame(readdirSync(root), before)
  t.notOk(await rebuilds())
})

t.test("the first npx samsa uses the checkout's build", async (t) => {
  await mustRun(process.execPath, ['scripts/build.mjs'], { timeoutMs: 240_000 })
  const builtMs = () => statSync(resolve('dist/index.js')).mtimeMs
  const before = builtMs()
  const args = ['--offline', `--cache=${temporaryDirectory(t)}`, 'samsa', '--version']
  await mustRun('npx', args, { timeoutMs: 240_000 })
  t.equal(builtMs(), before)
})

t.test('an older Node gets one sentence that names the required version', async (t) => {
  await mustRun(process.execPath, ['scripts/build.mjs'], { timeoutMs: 240_000 })
  const required: string = JSON.parse(readFileSync('package.json', 'utf8')).engines.node.slice(2)
  const runAs = (versions: Record<string, string>, args: readonly string[]) =>
    runWithoutTap(process.execPath, ['--require', fakeVersions(t, versions), ...args])
  const report = 'catch((error) => { console.error(error.message); process.exit(1) })'
  const product = [
    ['dist/cli.cjs', '--version'],
    ['-e', `import('samsa').${report}`],
    ['-e', `Promise.try(require, 'samsa').${report}`],
  ]
  const builds = ['build', 'install-build-packages', 'kit', 'release'].map((name) => [
    `scripts/${name}.mjs`,
    '--help',
  ])
  for (const node of ['24.18.1', '26.9.0']) {
    const stderr = `samsa requires Node ${required} or later, but this is Node ${node}.\n`
    for (const args of [...product, ...builds]) {
      t.match(await runAs({ node }, args), { code: 1, stdout: '', stderr }, args.join(' '))
    }
  }
  const supported: Record<string, string>[] = [
    { node: `${required}.0` },
    { node: '27.0.0' },
    { node: '24.3.0', bun: '1.5.0' },
  ]
  for (const versions of supported) {
    for (const args of product) {
      t.match(await runAs(versions, args), { code: 0, stderr: '' }, args.join(' '))
    }
  }
})
