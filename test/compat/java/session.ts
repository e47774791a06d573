import { tmpdir } from 'node:os'
import { runTool, type Tool, type ToolResult } from '../../support/apache-kafka/apache-kafka.ts'
import { runToolInSharedJvm } from '../../support/apache-kafka/shared-jvm.ts'

/** The result of a tool run, with variable parts masked. */
export interface Step {
  readonly command: string
  readonly code: number | null
  readonly output: readonly string[]
}

/** The broker that the tools run against. */
export interface Subject {
  readonly bootstrapServers: string
  /** The controller addresses of a multi-node cluster. */
  readonly bootstrapControllers?: string
  /** The log directory. */
  readonly dataDirectory: string
  /** Whether tools share a JVM. The next tool then starts before all brokers of a cluster have applied a change. */
  readonly sharesJvm?: boolean
  /** Shuts the broker down cleanly. */
  stop(): Promise<void>
}

export interface ToolOptions {
  readonly input?: string
  /** Whether to sort the output lines, because their order is unspecified. */
  readonly sorted?: boolean
  /** Selects the lines to keep, for output that is mostly timings. */
  readonly keep?: (lines: readonly string[]) => readonly string[]
  /** A pattern that complete output matches. The tool is rerun if it exits before it has read everything. */
  readonly completePattern?: RegExp
}

const TOOL_TIMEOUT_MS = 60_000
/** Clients that have static state or shutdown hooks. */
const NEEDS_OWN_JVM = /^verifiable-|-consumer$|-perf-test$/
const MAX_RUNS = 10
const NOISE = [/^\[.*\] (INFO|WARN|ERROR) /, /^\s+at [\w.$/]+\(/, /^\s+\.\.\. \d+ more$/, /^SLF4J/]

/** Runs tools against one broker in sequence and records their output. */
export class Session {
  readonly steps: Step[] = []
  readonly subject: Subject

  constructor(subject: Subject) {
    this.subject = subject
  }

  /** Runs a tool with `--bootstrap-server` and returns its unmasked output. */
  async run(tool: Tool, args: readonly string[], options: ToolOptions = {}): Promise<ToolResult> {
    const server = ['--bootstrap-server', this.subject.bootstrapServers]
    return this.runWithoutBootstrap(tool, [...server, ...args], options)
  }

  /** Like {@link run}, but without `--bootstrap-server`. */
  async runWithoutBootstrap(
    tool: Tool,
    args: readonly string[],
    { input, sorted, keep = (lines) => lines, completePattern = /^/ }: ToolOptions = {},
  ): Promise<ToolResult> {
    const run = () =>
      this.subject.sharesJvm && !NEEDS_OWN_JVM.test(tool)
        ? runToolInSharedJvm(tool, args, input)
        : runTool(tool, args, { timeoutMs: TOOL_TIMEOUT_MS, ...(input !== undefined && { input }) })
    let result = await run()
    for (let n = 1; n < MAX_RUNS && !completePattern.test(result.stdout); n++) result = await run()
    const lines = keep(this.#linesOf(`${result.stdout}\n${result.stderr}`))
    this.steps.push({
      command: this.#linesOf([tool, ...args].join(' ')).join(' '),
      code: result.code,
      output: sorted ? [...lines].sort() : lines,
    })
    return result
  }

  #linesOf(text: string): string[] {
    return text
      .split('\n')
      .filter((line) => !NOISE.some((noise) => noise.test(line)))
      .map((line) => this.#maskVariableParts(line))
      .filter((line) => line !== '')
  }

  #maskVariableParts(line: string): string {
    const { bootstrapServers, bootstrapControllers, dataDirectory } = this.subject
    const [host = '', port = ''] = bootstrapServers.split(':')
    return line
      .replaceAll(dataDirectory, '<data>')
      .replaceAll(new RegExp(`${tmpdir()}/[\\w-]+`, 'g'), '<temporary>')
      .replaceAll(bootstrapServers, '<broker>')
      .replaceAll(bootstrapControllers ?? bootstrapServers, '<controller>')
      .replaceAll(`${host}    ${port}`, '<broker>')
      .replace(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, '<uuid>')
      .replace(/TopicId: [\w-]{22}/g, 'TopicId: <id>')
      .replace(/(CreateTime|LogAppendTime|timestamp): ?\d{13}/g, '$1: <time>')
      .replace(/"timestamp":\d{13}/g, '"timestamp":0')
      .replace(/\s+/g, ' ')
      .trim()
  }
}
