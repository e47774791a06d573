// Finds the commands in the documentation.
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { manualPages, snippetsOf } from '../../support/doc-snippets.ts'

/** Commands that run in order, in one sandbox. */
export interface Example {
  readonly at: string
  readonly commands: readonly string[]
  /** The files that the page defines, by name. */
  readonly files: ReadonlyMap<string, string>
}

/** Commands that cannot run in the sandbox, with the reason. A block can also be marked `no-run: REASON`. */
export const NOT_RUN: readonly (readonly [command: RegExp, reason: string])[] = [
  [/^npm (ci|install|pack)\b/, 'needs a package registry; scripts/try-package.ts covers it'],
  [
    /^npm run (release|kit)\b|^install release\//,
    'needs a package registry; the parts release and kit-* cover it',
  ],
  [/^npm run bench -- summary$/, 'takes 30 minutes; the part bench runs its benchmarks briefly'],
  [/^npm test\b/, 'is a step of .ci/run'],
  [/^docker /, 'needs a container engine; the part containers covers it'],
]
/** `test/oracle/hand-over.soak.test.ts` runs this page, which needs three Apache Kafka nodes. */
const MIGRATION_PAGE = 'docs/guides/operations/moving-to-apache-kafka.md'

const SHELLS = new Set(['sh', 'bash', 'shell', 'console'])
/** Each block of a page with this notice is an example of its own. */
const INDEPENDENT_BLOCKS = /not\s+a\s+sequence\s+of\s+steps/
const INLINE_START = /`((?:npx )?samsa\s+start\b[^`]*)`/g
/** A cell that consists of a command. The first column of a reference table has synopses instead. */
const TABLE_COMMAND = /(?<= \| )`((?:npx )?samsa [^`]*)`(?= \|)/g
const SYNOPSIS = /\[[A-Z]|…/

const pages = [
  'README.md',
  ...manualPages(),
  ...readdirSync('kits').map((name) => `kits/${name}/README.md`),
].filter((page) => page.endsWith('.md') && page !== MIGRATION_PAGE && existsSync(page))

/** Splits a block at the line ends that do not continue a command. */
const commandsOf = (code: string): string[] =>
  code.split(/(?<![\\|]|&&)\n/).filter((line) => /^\s*[^#\s]/.test(line))

function examplesOf(page: string): Example[] {
  const text = readFileSync(page, 'utf8')
  const snippets = snippetsOf(page, text)
  const files = new Map(
    snippets.filter(({ info }) => /^[\w-]+\.\w+$/.test(info)).map(({ info, code }) => [info, code]),
  )
  const blocks = snippets
    .filter(({ language, info }) => SHELLS.has(language) && !/^no-run: \S/.test(info))
    .map(({ at, before, code, after }) => ({
      at,
      commands: [before, code, after].flatMap(commandsOf),
    }))
  const whole = { at: page, commands: blocks.flatMap(({ commands }) => commands) }
  const inline = [...text.matchAll(INLINE_START), ...text.matchAll(TABLE_COMMAND)]
    .map(([, command]) => command!.replace(/\n */g, ' ').replaceAll('\\|', '|'))
    .filter((command) => !SYNOPSIS.test(command))
    .map((command) => ({ at: `${page}: ${command}`, commands: [command] }))
  return [...(INDEPENDENT_BLOCKS.test(text) ? blocks : [whole]), ...inline].map((each) => ({
    ...each,
    files,
  }))
}

/** Returns the examples of the README, the manual and the kits, without duplicates. */
export function documentedExamples(): Example[] {
  const examples = pages.flatMap(examplesOf).filter(({ commands }) => commands.length > 0)
  return [...new Map(examples.map((each) => [each.commands.join('\n'), each])).values()]
}
