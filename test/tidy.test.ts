import { readdirSync, readFileSync } from 'node:fs'
import { dirname, join, normalize } from 'node:path/posix'
import { t } from '#tap'

const root = new URL('..', import.meta.url)

/** The folders that a running node needs. Each may import only itself and those listed before it. */
const BROKER = [
  'util',
  'env',
  'protocol',
  'network',
  'client',
  'storage',
  'raft',
  'metadata',
  'security',
  'controller',
  'coordinator',
  'broker',
  'node',
]
/** The folders of src/tools, which follow those of the broker. */
const TOOLS = [
  'http',
  'protocol-reference',
  'cluster-client',
  'capture',
  'admin',
  'diagnostics',
  'schema-registry',
  'record-io',
  'embedded',
  'console',
  'labs',
  'playground',
  'explore',
  'cli',
  'library',
]
const FOLDERS = [...BROKER, ...TOOLS]
/** The same rule for subfolders. The files of the parent folder itself come last. */
const SUBFOLDERS: Record<string, readonly string[]> = {
  'src/tools/diagnostics/diagnosis': [
    'evidence',
    'rules',
    'checks',
    'activity',
    'topic-clients',
    'report',
  ],
  'src/tools/embedded': [
    'checks',
    'image',
    'seed',
    'clone',
    'faults',
    'options',
    'project',
    'nodes',
    'cluster',
    'contents',
    'api',
    'control',
  ],
  'src/tools/embedded/nodes': ['security'],
  'src/tools/cli': [
    'terminal',
    'parsing',
    'discovery',
    'start',
    'exec',
    'storage',
    'context',
    'kafka-tools',
    'commands',
  ],
  'src/tools/cli/start': ['image', 'options', 'security'],
  'src/tools/cli/commands': [
    'common',
    'access',
    'cluster',
    'schemas',
    'records',
    'topics',
    'groups',
    'control',
    'local',
    'init',
    'clone',
    'doctor',
    'traffic',
    'labs',
    'explore',
  ],
}
/** Folders that may import only the listed folders. */
const RESTRICTED_IMPORTS: Record<string, readonly string[]> = {
  http: ['util', 'protocol', 'env'],
}
/** The entry points: no other folder imports them, and index.ts does not import the CLI. */
const ENTRY_POINTS = ['playground', 'cli', 'library']

/** User interfaces, which run in a browser. */
const WEB_PAGES = /^src\/tools\/(console|playground)\/web\//

const MAX_FUNCTION_LINES = 70

/** Functions that may be longer than the limit (`file name`), and why. */
const LONG_FUNCTIONS: Record<string, string> = {}
/** Files outside src/env that may access the system, and why. */
const SYSTEM_ACCESS_EXCEPTIONS: Record<string, string> = {
  'src/tools/cli/terminal/terminal.ts': 'writes the output of the CLI',
}

const filesOf = (folder: string): string[] =>
  readdirSync(new URL(folder, root), { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name)
    if (entry.isDirectory()) return entry.name === 'node_modules' ? [] : filesOf(path)
    return /\.tsx?$/.test(path) ? [path] : []
  })

const text = (file: string) => readFileSync(new URL(file, root), 'utf8')
const sources = filesOf('src')
const code = new Map(sources.map((file) => [file, text(file)]))

/** Removes comments, regular expressions and the contents of strings, and preserves line numbers. */
function stripLiterals(source: string): string {
  const token =
    /\/\*[\s\S]*?\*\/|\/\/[^\n]*|'(?:\\.|[^'\\\n])*'|"(?:\\.|[^"\\\n])*"|`(?:\\[\s\S]|[^`\\])*`|(?<=[(,:=]\s*)\/(?:\\.|\[(?:\\.|[^\]\\\n])*\]|[^/\\[\n])+\//g
  return source.replace(token, (match) => {
    const lines = match.replace(/[^\n]/g, '')
    return match.startsWith('/') ? ` ${lines}` : `''${lines}`
  })
}

interface Import {
  readonly from: string
  readonly to: string
}

const STATIC_IMPORT = /^(?:import|export)\s+(?:[^'"`;]*?\sfrom\s+)?'(\.[^']+)'/gm
const DYNAMIC_IMPORT = /\bimport\(\s*'(\.[^']+)'/g

function importsOf(file: string): Import[] {
  const source = text(file)
  const found = [...source.matchAll(STATIC_IMPORT), ...source.matchAll(DYNAMIC_IMPORT)]
  return found.map(([, specifier]) => {
    const to = normalize(join(dirname(file), specifier!))
    return { from: file, to: code.has(`${to}x`) ? `${to}x` : to }
  })
}

const imports = sources.flatMap(importsOf)
const isTool = (file: string) => file.startsWith('src/tools/')
const folderOf = (file: string) => file.split('/')[isTool(file) ? 2 : 1]!

t.test('the broker imports no tool', async (t) => {
  const violations = imports.filter(({ from, to }) => {
    return from !== 'src/index.ts' && !isTool(from) && isTool(to)
  })
  t.strictSame(violations, [])
})

t.test('a folder is outside src/tools only if a node needs it', async (t) => {
  const needed = new Set(sources.filter((file) => folderOf(file) === 'node'))
  for (const file of needed) {
    for (const { to } of code.has(file) ? importsOf(file) : []) needed.add(to)
  }
  const foldersOf = (files: string[]) => [...new Set(files.map(folderOf))].sort()
  const outside = sources.filter((file) => !isTool(file) && file !== 'src/index.ts')
  t.strictSame(foldersOf([...needed]), BROKER.toSorted())
  t.strictSame(foldersOf(outside), BROKER.toSorted())
  t.strictSame(foldersOf(sources.filter(isTool)), TOOLS.toSorted())
})

t.test('a folder imports only from earlier layers', async (t) => {
  const violations = imports.filter(({ from, to }) => {
    const [source, target] = [folderOf(from), folderOf(to)]
    if (source === target) return false
    if (source === 'index.ts') return target === 'cli'
    if (ENTRY_POINTS.includes(target) || target === 'index.ts') return true
    if (!FOLDERS.includes(source) || !to.startsWith('src')) return true
    if (RESTRICTED_IMPORTS[source]) return !RESTRICTED_IMPORTS[source].includes(target)
    return FOLDERS.indexOf(target) > FOLDERS.indexOf(source)
  })
  t.strictSame(
    violations.map(({ from, to }) => `${from} imports ${to}`),
    [],
  )
})

t.test('a subfolder imports only from earlier subfolders', async (t) => {
  for (const [parent, order] of Object.entries(SUBFOLDERS)) {
    const isInside = (file: string) => file.startsWith(`${parent}/`)
    const subfolderOf = (file: string) => dirname(file.slice(parent.length + 1)).split('/')[0]!
    const layers = [...order, '.']
    const layerOf = (file: string) => layers.indexOf(subfolderOf(file))
    const existing = new Set(sources.filter(isInside).map(subfolderOf))
    t.strictSame(
      [...existing.add('.')].sort(),
      layers.toSorted(),
      `the subfolders of ${parent} are listed`,
    )
    const violations = imports
      .filter(({ from, to }) => isInside(from) && isInside(to) && layerOf(to) > layerOf(from))
      .map(({ from, to }) => `${from} imports ${to}`)
    t.strictSame(violations, [], parent)
  }
})

t.test('a test suite imports from no sibling except support and golden', async (t) => {
  const wrong = filesOf('test')
    .flatMap(importsOf)
    .filter(
      ({ from, to }) =>
        to.startsWith('test/') && ![folderOf(from), 'support', 'golden'].includes(folderOf(to)),
    )
  t.strictSame(wrong, [])
})

t.test('there are no import cycles', async (t) => {
  const targets = new Map<string, string[]>()
  for (const { from, to } of [...imports, ...filesOf('bench').flatMap(importsOf)])
    targets.set(from, [...(targets.get(from) ?? []), to])
  const done = new Set<string>()
  const cycles: string[] = []
  const visit = (file: string, path: string[]): void => {
    if (path.includes(file)) {
      cycles.push([...path.slice(path.indexOf(file)), file].join(' -> '))
      return
    }
    if (done.has(file)) return
    for (const target of targets.get(file) ?? []) visit(target, [...path, file])
    done.add(file)
  }
  for (const file of targets.keys()) visit(file, [])
  t.strictSame(cycles, [])
})

t.test('only src/env accesses the system', async (t) => {
  const systemApis: [string, RegExp][] = [
    ['time', /\bDate\.now\b|\bnew Date\(\)|\bperformance\.now\b|\bprocess\.hrtime\b/],
    ['timers', /(?<![.\w])(setTimeout|setInterval|setImmediate)\(/],
    ['randomness', /\bMath\.random\b|\brandomBytes\(|\brandomUUID\(|\brandomInt\(/],
    ['printing', /(?<![.\w])console\.\w+\(|\bprocess\.std(out|err)\b/],
  ]
  const modules =
    /from '(?:node:)?(fs|fs\/promises|net|tls|http|https|dgram|dns|child_process|worker_threads|timers|timers\/promises)'/
  const violations = sources.flatMap((file) => {
    if (
      file.startsWith(join('src', 'env')) ||
      WEB_PAGES.test(file) ||
      SYSTEM_ACCESS_EXCEPTIONS[file]
    )
      return []
    const source = stripLiterals(code.get(file)!)
    const uses = systemApis.filter(([, pattern]) => pattern.test(source)).map(([what]) => what)
    const module = modules.exec(code.get(file)!)
    if (module) uses.push(`node:${module[1]}`)
    return uses.map((use) => `${file}: ${use}`)
  })
  t.strictSame(violations, [])
})

t.test(
  "only src/env and the CLI import Node's modules, so the rest runs in a browser",
  async (t) => {
    t.strictSame(
      sources.filter(
        (file) =>
          !['env', 'cli'].includes(folderOf(file)) && /(from |\()'node:/.test(code.get(file)!),
      ),
      [],
    )
  },
)

t.test('only signals.ts handles signals', async (t) => {
  const listener =
    /(?<![#\w])process\.(on|once|addListener|prependListener|prependOnceListener)\((?!'exit')/
  t.strictSame(
    sources.filter((file) => listener.test(code.get(file)!)),
    [join('src', 'env', 'process', 'signals.ts')],
  )
})

t.test('timers come from machine-time.ts, which bypasses fake timers', async (t) => {
  const call = /(?<![.\w])(?:(?:set|clear)(?:Timeout|Interval|Immediate)|queueMicrotask)(?=\()/g
  const violations = sources.flatMap((file) => {
    if (WEB_PAGES.test(file) || file === 'src/env/time/machine-time.ts') return []
    const imported = /import \{([^}]*)\} from '[^']*machine-time\.ts'/.exec(code.get(file)!)?.[1]
    const called = stripLiterals(code.get(file)!).match(call) ?? []
    return called.filter((name) => !imported?.includes(name)).map((name) => `${file}: ${name}`)
  })
  t.strictSame(violations, [])
})

t.test('promises are recognized with isPromise, because libraries replace the class', async (t) => {
  t.strictSame(
    sources.filter((file) => /\binstanceof\s+Promise\b/.test(stripLiterals(code.get(file)!))),
    [],
  )
})

t.test('errors are logged in the field that loggers expect', async (t) => {
  const call = /\b[lL]og(?:ger)?\.(?:debug|info|warn|error)\(\s*\{(?:[^{}]|\{[^}]*\})*\}/g
  // Under any other name than `err`, pino and others print an error as {}.
  const misplaced = /[{,]\s*(?:error|cause|failure|fault)\s*[,:}]|\b(?!err\b)\w+: error\s*[,}]/
  const violations = sources.flatMap((file) =>
    [...code.get(file)!.matchAll(call)]
      .filter(([text]) => misplaced.test(text))
      .map(([text]) => `${file}: ${text}`),
  )
  t.strictSame(violations, [])
})

/**
 * Returns the line count of each named function and method. In formatted code, a body ends at the
 * first line with the same indentation as its declaration.
 */
function functionsOf(source: string): { name: string; lines: number }[] {
  const lines = stripLiterals(source).split('\n')
  const head =
    /^(\s*)(?:export )?(?:(?:static|private|protected|public|override|async|get|set) )*(?:function\*? ?(\w+)|const (\w+)\b.*(?:=> \{|= (?:async )?\()$|\*?(#?\w+)(?:<[^(]*>)?\().*[{(]$/
  return lines.flatMap((line, at) => {
    const match = head.exec(line)
    const name = match?.[2] ?? match?.[3] ?? match?.[4]
    if (!name || ['if', 'for', 'while', 'switch', 'catch'].includes(name)) return []
    const sameIndent = new RegExp(`^${match![1]}\\S`)
    const isParametersEnd = (text: string) => /^\s*\).*\{$/.test(text)
    const end = lines.findIndex(
      (text, index) => index > at && sameIndent.test(text) && !isParametersEnd(text),
    )
    const opened = line.endsWith('{') || lines.slice(at, end).some(isParametersEnd)
    return opened && /^\s*\}/.test(lines[end] ?? '') ? [{ name, lines: end - at + 1 }] : []
  })
}

t.test('functions are short', async (t) => {
  const long = sources.flatMap((file) =>
    functionsOf(text(file))
      .filter(({ name, lines }) => lines > MAX_FUNCTION_LINES && !LONG_FUNCTIONS[`${file} ${name}`])
      .map(({ name, lines }) => `${file} ${name}: ${lines} lines`),
  )
  t.strictSame(long, [])
})

/** Returns the arguments of the call whose opening parenthesis is at `open`, in code without strings. */
function argumentsAt(source: string, open: number): string[] {
  const found = ['']
  let depth = 1
  for (const character of source.slice(open + 1)) {
    if ('([{'.includes(character)) depth++
    if (')]}'.includes(character) && --depth === 0) break
    if (character === ',' && depth === 1) found.push('')
    else found[found.length - 1] += character
  }
  return found
}

t.test('array patterns use assertMatch, because tap compares only a prefix', async (t) => {
  const call = /\bt\.(?:match|matchStrict|notMatch|resolveMatch|has|hasStrict|notHas)\(/g
  const violations = filesOf('test').flatMap((file) => {
    const source = stripLiterals(text(file))
    return [...source.matchAll(call)]
      .filter(({ 0: name, index }) =>
        /(^|[:?])\s*\[(?!.*\]:)/.test(argumentsAt(source, index + name.length - 1)[1] ?? ''),
      )
      .map(({ index }) => `${file}:${source.slice(0, index).split('\n').length}`)
  })
  t.strictSame(violations, [])
})

t.test('t.notMatch has no string pattern, which any longer text would pass', async (t) => {
  const violations = filesOf('test').flatMap((file) => {
    const source = stripLiterals(text(file))
    return [...source.matchAll(/\bt\.notMatch\(/g)]
      .filter(({ 0: name, index }) =>
        /^\s*'/.test(argumentsAt(source, index + name.length - 1)[1] ?? ''),
      )
      .map(({ index }) => `${file}:${source.slice(0, index).split('\n').length}`)
  })
  t.strictSame(violations, [])
})

t.test('the exception lists have no stale entries', async (t) => {
  const stale = [
    ...Object.keys(LONG_FUNCTIONS).filter((key) => {
      const [file, name] = key.split(' ')
      return !functionsOf(text(file!)).some(
        (found) => found.name === name && found.lines > MAX_FUNCTION_LINES,
      )
    }),
    ...Object.keys(SYSTEM_ACCESS_EXCEPTIONS).filter((file) => !code.has(file)),
  ]
  t.strictSame(stale, [])
})
