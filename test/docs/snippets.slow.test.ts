import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { build, type Plugin } from 'esbuild'
import { expectWarning, t } from '#tap'
import { manualPages, moduleOf, type Snippet, snippetsOf } from '../support/doc-snippets.ts'
import { run } from '../support/run.ts'

/** Languages of executable snippets. */
const PROGRAMS = new Set(['ts', 'js'])
/** Matches snippets that use a test runner and need their own process. */
const RUNNERS = /from '(?:node:test|tap|vitest)'|\buseBroker\(/
const SHIMS = resolve('test/docs/shims')

/** The pages whose programs run in this process. */
const PAGES = /\/testing\/(?!explore)|\/(schema-registry|troubleshooting\/tests)\.md$/
const pages = ['README.md', ...manualPages().filter((page) => PAGES.test(page))]
const snippets = pages.flatMap((page) => snippetsOf(page, readFileSync(page, 'utf8')))
const programs = snippets.filter(({ language }) => PROGRAMS.has(language))
const runnable = programs.filter(({ info }) => !info.startsWith('no-run'))

const directory = mkdtempSync(resolve('build/snippets-'))
t.teardown(() => rmSync(directory, { recursive: true, force: true }))

const nameOf = ({ at }: Snippet): string => at.replace(/\W+/g, '-')
const isTestFile = ({ code }: Snippet): boolean => RUNNERS.test(code)

/** Redirects imports to shims that close the resources a snippet opens. */
const shimPlugin: Plugin = {
  name: 'shims',
  setup({ onResolve }) {
    onResolve({ filter: /^(samsa|kafkajs)$/ }, ({ path, importer }) => {
      const shim = join(SHIMS, `${path}.ts`)
      return importer === shim ? { path, external: true } : { path: shim }
    })
    // The service reads its address when it is imported, so it must not move ahead of samsa in a chunk.
    onResolve({ filter: /billing\.mjs$/ }, ({ path }) => ({ path, external: true }))
    // Node loads the sources itself, once for all snippets.
    onResolve({ filter: /\/src\// }, ({ path, resolveDir }) => {
      const file = resolve(resolveDir, path)
      return { path: file, external: true }
    })
    onResolve({ filter: /^(vitest|samsa\/\w+)$/ }, () => ({ path: join(SHIMS, 'runner.ts') }))
  },
}

async function compile(chosen: readonly Snippet[]): Promise<void> {
  const entryPoints: Record<string, string> = {}
  for (const snippet of chosen) {
    const path = join(directory, `${nameOf(snippet)}.${snippet.language}`)
    writeFileSync(path, isTestFile(snippet) ? testFileOf(snippet) : moduleOf(snippet))
    entryPoints[nameOf(snippet)] = path
  }
  entryPoints.cleanups = join(SHIMS, 'cleanups.ts')
  await build({
    entryPoints,
    outdir: directory,
    outExtension: { '.js': '.mjs' },
    bundle: true,
    splitting: true,
    packages: 'external',
    plugins: [shimPlugin],
    platform: 'node',
    target: 'node26',
    format: 'esm',
    logLevel: 'warning',
    logOverride: { 'empty-import-meta': 'silent' },
  })
}

/** Adds the imports that a short example omits. */
function testFileOf({ code }: Snippet): string {
  if (code.includes('import ')) return code
  const imports = [
    "import assert from 'node:assert/strict'",
    "import { Kafka } from 'kafkajs'",
    "import { useBroker } from 'samsa/vitest'",
    "import { test } from 'vitest'",
  ]
  return [...imports, code].join('\n')
}

const TUTORIAL = 'docs/tutorials/first-test.md'
const service = snippetsOf(TUTORIAL, readFileSync(TUTORIAL, 'utf8')).find(
  ({ info }) => info === 'billing.mjs',
)!
writeFileSync(join(directory, 'billing.mjs'), service.code)
await compile(runnable)

const { runCleanups } = (await import(pathToFileURL(join(directory, 'cleanups.mjs')).href)) as {
  runCleanups(kind: string): Promise<void>
}

t.test('every no-run snippet gives a reason', async (t) => {
  for (const { at, info } of programs) {
    if (info.startsWith('no-run')) t.match(info, /^no-run: \S/, at)
  }
  t.ok(runnable.length > 20, `${runnable.length} are run`)
})

t.test('the first README example is JavaScript', async (t) => {
  t.equal(programs.find(({ at }) => at.startsWith('README.md:'))?.language, 'js')
})

t.test('the snippets pass a strict type check', async (t) => {
  const paths = {
    samsa: [resolve('src/index.ts')],
    'samsa/*': [join(SHIMS, 'runner.ts')],
    vitest: [join(SHIMS, 'runner.ts')],
  }
  const options = { paths, noUnusedLocals: false, noUncheckedIndexedAccess: false }
  const config = {
    extends: resolve('tsconfig.json'),
    compilerOptions: { ...options, typeRoots: [resolve('node_modules/@types')] },
    include: ['*.ts', resolve('src/**/*.d.ts')],
  }
  writeFileSync(join(directory, 'tsconfig.json'), JSON.stringify(config))
  const tsc = resolve('node_modules/typescript/lib/tsc.js')
  const { code, stdout, stderr } = await run(process.execPath, [tsc, '-p', directory], {
    // Compilation can take minutes on a busy machine.
    timeoutMs: 300_000,
  })
  t.equal(code, 0, `${stdout}${stderr}`)
})

/** The faults that a page shows without a client that would fire them. */
const UNFIRED_FAULTS: Readonly<Record<string, RegExp>> = {
  'docs/reference/testing/faults.md': /api=(Produce when=after|POST |GET |\/\*\*).* never fired/,
  'docs/reference/testing/inspection.md': /topic=odrers\) never fired/,
}

for (const page of pages) {
  t.test(page, async (t) => {
    if (page in UNFIRED_FAULTS) expectWarning(t, UNFIRED_FAULTS[page]!)
    // Files that its snippets read.
    const files = join(directory, nameOf({ at: page } as Snippet))
    mkdirSync(files, { recursive: true })
    for (const { at, language, info, code } of snippets) {
      const isFile = !PROGRAMS.has(language) && /^[\w-]+\.\w+$/.test(info)
      if (isFile && at.startsWith(`${page}:`)) writeFileSync(join(files, info), `${code}\n`)
    }
    const home = process.cwd()
    process.chdir(files)
    t.teardown(() => process.chdir(home))
    for (const snippet of runnable.filter(({ at }) => at.startsWith(`${page}:`))) {
      await t.test(snippet.at, async (t) => {
        const path = join(directory, `${nameOf(snippet)}.mjs`)
        if (isTestFile(snippet)) {
          const { code, stdout, stderr } = await run(process.execPath, [path])
          t.equal(code, 0, `${stdout}${stderr}`)
          t.notMatch(stdout + stderr, /SamsaWarning/, 'the setup causes no warning')
          return
        }
        const module = await import(pathToFileURL(path).href)
        t.capture(console, 'error')
        try {
          await t.resolves(module.run())
        } finally {
          await runCleanups('clients')
          await runCleanups('brokers')
        }
      })
    }
  })
}
