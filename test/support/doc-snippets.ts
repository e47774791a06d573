import { readdirSync } from 'node:fs'

/** Returns the pages of the manual, except the tutorials and the protocol reference, which have their own tests. */
export const manualPages = (): readonly string[] =>
  readdirSync('docs', { recursive: true, encoding: 'utf8' })
    .map((path) => `docs/${path.replaceAll('\\', '/')}`)
    .filter((page) => page.endsWith('.md') && !/^docs\/(tutorials|protocol)\//.test(page))
    .sort()

/** A code block from a documentation page. */
export interface Snippet {
  /** The location as `page:line`. */
  readonly at: string
  /** `ts`, `js`, `sh` and so on. */
  readonly language: string
  /** The text after the language: a file name, or `no-run: REASON`. */
  readonly info: string
  readonly code: string
  /** Hidden code that runs before and after the snippet, in the same scope. */
  readonly before: string
  readonly after: string
}

const FENCE = /^```(\w+)(?: +(.*))?$/
const HIDDEN_BEGIN = /^<!-- (before|after):$/
const HIDDEN_END = '-->'

/**
 * All snippets of a page. Comments that begin with `<!-- before:` or `<!-- after:` belong to the
 * snippet above them.
 *
 * @throws Error for a page that isn't well-formed
 */
export function snippetsOf(page: string, text: string): readonly Snippet[] {
  const lines = text.split('\n')
  const snippets: Snippet[] = []
  for (let i = 0; i < lines.length; i++) {
    const begin = i
    const upTo = (end: string): string => {
      const body: string[] = []
      while (lines[++i] !== end) {
        if (i >= lines.length) throw new Error(`${page}:${begin + 1} has no end`)
        body.push(lines[i]!)
      }
      return body.join('\n')
    }
    const fence = FENCE.exec(lines[i]!)
    const hidden = HIDDEN_BEGIN.exec(lines[i]!)
    if (fence !== null) {
      const [, language, info = ''] = fence
      const at = `${page}:${begin + 1}`
      snippets.push({ at, language: language!, info, code: upTo('```'), before: '', after: '' })
    } else if (hidden !== null) {
      const snippet = snippets.pop()
      if (snippet === undefined) throw new Error(`${page}:${begin + 1} belongs to no snippet`)
      snippets.push({ ...snippet, [hidden[1]!]: upTo(HIDDEN_END) })
    } else if (lines[i] === '```') upTo('```')
  }
  return snippets
}

const IMPORT = /^import .*$/gm

/** The variables that snippets may use without declaring them, in dependency order. */
const IMPLICIT_VARIABLES: readonly (readonly [name: string, code: string])[] = [
  ['broker', 'const broker = await startBroker()'],
  ['kafka', 'const kafka = new Kafka(broker.clients.kafkajs())'],
  ['producer', 'const producer = kafka.producer(); await producer.connect()'],
  ['admin', 'const admin = kafka.admin(); await admin.connect()'],
]

/** Returns the source of a module that exports the snippet as the function `run`. */
export function moduleOf({ code, before, after }: Snippet): string {
  const source = [code, before, after].join('\n')
  const imports = [...source.matchAll(IMPORT)].map(([line]) => line)
  const isImported = (name: string) =>
    imports.some((line) => new RegExp(`\\b${name}\\b`).test(line))
  if (!isImported('assert')) imports.push("import assert from 'node:assert/strict'")
  for (const name of ['startBroker', 'startCluster']) {
    if (!isImported(name)) imports.push(`import { ${name} } from 'samsa'`)
  }
  if (!isImported('Kafka')) imports.push("import { Kafka } from 'kafkajs'")
  const preludes: string[] = []
  const uses = (text: string, name: string) => new RegExp(`(?<![.\\w'-])${name}\\b`).test(text)
  const declares = (name: string) =>
    new RegExp(`\\b(?:const|let|using) (?:\\{[^}]*\\b)?${name}\\b`).test(source)
  // Iterate backward, because later declarations depend on earlier ones.
  let text = source
  for (const [name, prelude] of [...IMPLICIT_VARIABLES].reverse()) {
    if (declares(name) || !uses(text, name)) continue
    preludes.unshift(prelude)
    text += `\n${prelude}`
  }
  // Hidden code that starts a broker must precede the implicit clients that connect to it.
  const [beforeAll, between] = before.includes('startBroker') ? [before, ''] : ['', before]
  const body = [beforeAll, ...preludes, between, code, after].join('\n').replace(IMPORT, '')
  return `${imports.join('\n')}\nexport async function run() {\n${body}\n}\n`
}
