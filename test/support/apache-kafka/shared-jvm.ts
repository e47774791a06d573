import { spawn } from 'node:child_process'
import type { Socket } from 'node:net'
import { createInterface } from 'node:readline'
import {
  apacheKafkaRelease,
  java,
  shortLivedJvmFlags,
  type Tool,
  type ToolResult,
  tools,
} from './apache-kafka.ts'

const PROGRAM = 'test/support/apache-kafka/RunTools.java'

/** A JVM that runs tools in sequence. It exits with this process, which it keeps alive only during a run. */
class SharedJvm {
  readonly #child = spawn('java', [...shortLivedJvmFlags(), ...java(PROGRAM, 'warn', '2g')], {
    stdio: ['pipe', 'pipe', 'inherit'],
  })
  readonly #output = this.#child.stdout as Socket
  readonly #results = createInterface({ input: this.#output })[Symbol.asyncIterator]()
  #pending = 0

  constructor() {
    this.#child.unref()
  }

  async request(line: string): Promise<string> {
    this.#pending++
    this.#output.ref()
    this.#child.stdin.write(`${line}\n`)
    const { done, value } = await this.#results.next()
    if (done) throw new Error("The JVM of Apache Kafka's tools has exited")
    if (--this.#pending === 0) this.#output.unref()
    return value
  }
}

const jvmByRelease = new Map<string, SharedJvm>()

/**
 * Like `runTool`, but without the cost of a JVM start. The tool must exit by itself.
 *
 * @param encoding the encoding of the input and the output
 */
export async function runToolInSharedJvm(
  tool: Tool,
  args: readonly string[],
  input = '',
  encoding: BufferEncoding = 'utf8',
): Promise<ToolResult & { readonly code: number }> {
  const jvm = jvmByRelease.get(apacheKafkaRelease()) ?? new SharedJvm()
  jvmByRelease.set(apacheKafkaRelease(), jvm)
  const fields = [
    Buffer.from(input, encoding),
    ...[tools[tool], ...args].map((each) => Buffer.from(each)),
  ]
  const result = await jvm.request(fields.map((each) => each.toString('base64')).join())
  const [code, stdout, stderr] = result.split(',')
  const text = (base64 = '') => Buffer.from(base64, 'base64').toString(encoding)
  return { code: Number(code), stdout: text(stdout), stderr: text(stderr) }
}
