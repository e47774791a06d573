// @tools npm

import { execFileSync } from 'node:child_process'
import { cpSync, existsSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { t } from '#tap'
import { run } from '../support/run.ts'
import { temporaryDirectory } from '../support/teardown.ts'

const pages = execFileSync('git', ['ls-files', '*.md'], { encoding: 'utf8' }).trim().split('\n')
const LINK = /\]\((?!https?:)([^)#\s]*)(?:#([^)]+))?\)/g
const SOURCE = /`((?:src|test|scripts|bench)\/[\w./-]+)`/g

/** Returns the text outside of code blocks. */
const proseOf = (page: string): string =>
  readFileSync(page, 'utf8').replace(/^```[\s\S]*?^```$/gm, '')

/** Returns the anchors that GitHub derives from the headings. */
const headingAnchorsOf = (page: string): string[] =>
  [...proseOf(page).matchAll(/^#+ (.+)$/gm)].map(([, heading]) =>
    heading!
      .toLowerCase()
      .replace(/[^\w\- ]/g, '')
      .replaceAll(' ', '-'),
  )

/** Returns a page's heading anchors and explicit `<a id>` anchors. */
const anchorsOf = (page: string): string[] => [
  ...headingAnchorsOf(page),
  ...(proseOf(page).match(/(?<=<a id=")[^"]+/g) ?? []),
]

t.test('links between pages resolve', async (t) => {
  for (const page of pages) {
    for (const [link, path, anchor] of proseOf(page).matchAll(LINK)) {
      const target = path === '' ? page : join(dirname(page), path!)
      const found = existsSync(target) && (!anchor || anchorsOf(target).includes(anchor))
      t.ok(found, `${page}: ${link}`)
    }
  }
})

/** Returns the paths of the other files that a page links to. */
const targetsOf = (page: string): string[] =>
  [...proseOf(page).matchAll(LINK)].flatMap(([, path]) => (path ? [join(dirname(page), path)] : []))

t.test('the npm package contains every file that its pages link to', async (t) => {
  // Packs a copy without scripts, because npm 10 runs `prepare` despite --ignore-scripts.
  const copy = temporaryDirectory(t)
  for (const file of new Set([...pages, ...pages.flatMap(targetsOf)])) {
    if (statSync(file, { throwIfNoEntry: false })?.isFile()) cpSync(file, join(copy, file))
  }
  const manifest = JSON.parse(readFileSync('package.json', 'utf8'))
  writeFileSync(join(copy, 'package.json'), JSON.stringify({ ...manifest, scripts: {} }))
  const { code, stdout, stderr } = await run('npm', ['pack', '--dry-run', '--json'], { cwd: copy })
  t.equal(code, 0, stderr)
  const [{ files }] = Object.values(JSON.parse(stdout)) as [{ files: { path: string }[] }]
  const packed = new Set(files.map(({ path }) => join(path)))

  t.ok(packed.has(join('docs/protocol/README.md')), 'the protocol reference is included')
  const broken = [...packed]
    .filter((file) => file.endsWith('.md'))
    .flatMap((page) => targetsOf(page).map((target) => ({ page, target })))
    .filter(({ target }) => !packed.has(target))
  t.strictSame(broken, [])
})

t.test('project files that the pages mention exist', async (t) => {
  for (const page of pages.filter((page) => !page.startsWith('examples/'))) {
    for (const [, path] of proseOf(page).matchAll(SOURCE)) {
      t.ok(existsSync(path!), `${page}: ${path}`)
    }
  }
})

t.test('the npm scripts that the pages and the tests of the docs name exist', async (t) => {
  const { scripts } = JSON.parse(readFileSync('package.json', 'utf8'))
  const tests = execFileSync('git', ['ls-files', 'test/docs/*.test.ts'], { encoding: 'utf8' })
  // The changelog describes earlier releases, and an example has its own scripts.
  const current = pages.filter((page) => page !== 'CHANGELOG.md' && !page.startsWith('examples/'))
  for (const file of [...current, ...tests.trim().split('\n')]) {
    for (const [, name] of readFileSync(file, 'utf8').matchAll(
      /npm run (?:--\S+ )*([a-z][\w:-]*)/g,
    )) {
      t.ok(Object.hasOwn(scripts, name!), `${file}: ${name}`)
    }
  }
})

t.test(
  'Dependencies lists each source file with an undocumented or experimental Node API',
  async (t) => {
    const search = ['grep', '-lE', "\\b_handle\\b|undocumented|'node:ffi'", '--', 'src']
    const files = execFileSync('git', search, { encoding: 'utf8' }).trim().split('\n')
    const page = readFileSync('docs/dependencies.md', 'utf8')
    t.strictSame(
      files.filter((file) => !page.includes(`\`${file}\``)),
      [],
    )
  },
)

t.test("the manual's index lists every page", async (t) => {
  const listed = new Set([join('docs/README.md'), ...targetsOf('docs/README.md')])
  const manual = pages.filter((page) => /^docs\/(?!protocol\/)/.test(page))
  t.strictSame(
    manual.filter((page) => !listed.has(join(page))),
    [],
  )
})
