// What a test file declares: its tier in its name, and its needs in its first lines.
import { globSync, readFileSync } from 'node:fs'
import { isToolName, TOOL_NAMES, type ToolName } from './tools.ts'

export type Tier = 'quick' | 'slow' | 'full' | 'soak'

export interface TestFile {
  /** The path from the project's root, with `/` as the separator. */
  readonly path: string
  readonly tier: Tier
  /** The external tools that it needs. */
  readonly tools: readonly ToolName[]
  /** The number of ordinary test processes whose place it takes. */
  readonly weight: number
  readonly timeoutSeconds: number
  /** Whether it has a larger size in the soak suite. */
  readonly scales: boolean
}

export const DEFAULT_TIMEOUT_SECONDS = 300
const DECLARATION = /^\/\/ *@(\S*) *(.*)$/
const USAGE = '"// @tools NAME...", "// @weight NUMBER" or "// @timeout SECONDS"'

export function listTestPaths(): string[] {
  const found = globSync('test/**/*.test.ts', { exclude: ['**/node_modules'] })
  return found.map((path) => path.replaceAll('\\', '/')).sort()
}

export function tierOf(path: string): Tier {
  const [, tier = 'quick'] = /\.(slow|full|soak)\.test\.ts$/.exec(path) ?? []
  return tier as Tier
}

export function readTestFile(path: string): TestFile {
  return parseTestFile(path, readFileSync(path, 'utf8'))
}

/** @throws if a declaration is invalid */
export function parseTestFile(path: string, text: string): TestFile {
  const tools: ToolName[] = []
  let weight = 1
  let timeoutSeconds = DEFAULT_TIMEOUT_SECONDS
  for (const line of text.split(/\r?\n/)) {
    if (!line.startsWith('//') && line !== '') break
    const [, name, value = ''] = DECLARATION.exec(line.trimEnd()) ?? []
    if (name === undefined) continue
    const isNumber = /^[1-9]\d*$/.test(value)
    if (name === 'tools') tools.push(...parseTools(path, value))
    else if (name === 'weight' && isNumber) weight = Number(value)
    else if (name === 'timeout' && isNumber) timeoutSeconds = Number(value)
    else throw new Error(`${path}: expected ${USAGE}, but found "${line}"`)
  }
  const scales = /^import .*\/soak\.ts'$/m.test(text)
  return { path, tier: tierOf(path), tools, weight, timeoutSeconds, scales }
}

function parseTools(path: string, list: string): ToolName[] {
  return list.split(/ +/).map((name) => {
    if (isToolName(name)) return name
    throw new Error(`${path}: unknown tool "${name}". The tools are: ${TOOL_NAMES.join(' ')}`)
  })
}
