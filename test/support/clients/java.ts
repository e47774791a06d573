import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { shortLivedJvmFlags } from '../apache-kafka/apache-kafka.ts'
import { run } from '../run.ts'
import { type Teardown, temporaryDirectory } from '../teardown.ts'

const SOURCES = 'test/compat/java-client'
const COMPILE_TIMEOUT_MS = 120_000

const libraries = (): string => join(process.env.KAFKA_HOME ?? '', '*')

/**
 * Compiles the programs into a temporary directory and returns its path.
 * @param more additional source directories
 */
export async function compileJava(t: Teardown, ...more: string[]): Promise<string> {
  const classes = temporaryDirectory(t)
  const paths: string[] = []
  for (const folder of [SOURCES, ...more]) {
    const sources = (await readdir(folder)).filter((name) => name.endsWith('.java'))
    paths.push(...sources.map((name) => join(folder, name)))
  }
  const args = [
    '-J-XX:TieredStopAtLevel=1',
    '-J-XX:+UseSerialGC',
    '-d',
    classes,
    '-cp',
    libraries(),
    ...paths,
  ]
  const { code, stderr } = await run('javac', args, { timeoutMs: COMPILE_TIMEOUT_MS })
  if (code !== 0) throw new Error(`javac: ${stderr}`)
  return classes
}

/**
 * Returns the command that starts a program.
 * @param properties Java system properties
 */
export function javaCommand(
  classes: string,
  mainClass: string,
  args: readonly string[],
  properties: readonly string[] = [],
) {
  return {
    command: 'java',
    args: [
      ...shortLivedJvmFlags(),
      ...['-Xmx512m', '-Dorg.slf4j.simpleLogger.defaultLogLevel=off'],
      // A killed JVM does not remove the native libraries that it extracted.
      `-Djava.io.tmpdir=${classes}`,
      ...properties.map((property) => `-D${property}`),
      // The class archive only applies if the class path starts with its jars.
      ...['-cp', `${libraries()}:${classes}`, mainClass, ...args],
    ],
  }
}

/** Starts a Java program, which is killed at teardown if it is still running. */
export function startJava(
  t: Teardown,
  classes: string,
  mainClass: string,
  programArgs: readonly string[],
  properties: readonly string[] = [],
): ChildProcess {
  const { command, args } = javaCommand(classes, mainClass, programArgs, properties)
  const child = spawn(command, args, { stdio: ['pipe', 'pipe', 'inherit'] })
  t.teardown(() => kill(child))
  return child
}

/** Kills a process and waits for it to exit. */
export async function kill(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return
  const exited = once(child, 'exit')
  child.kill('SIGKILL')
  await exited
}

/** A Java program that runs scenarios: Main.java or an extension of it. */
export class Scenarios {
  readonly #child: ChildProcess
  readonly #waiting = new Map<string, (response: string) => void>()
  readonly #otherLines: string[] = []
  #lastRequestId = 0
  #hasExited = false

  constructor(
    t: Teardown,
    classes: string,
    bootstrap: string,
    properties: readonly string[] = [],
    mainClass = 'Main',
  ) {
    this.#child = startJava(t, classes, mainClass, [bootstrap], properties)
    createInterface({ input: this.#child.stdout! }).on('line', (line) => this.#onLine(line))
    this.#child.on('exit', () => {
      this.#hasExited = true
      for (const id of this.#waiting.keys()) this.#onLine(`${id} failed: the program has exited`)
    })
  }

  #onLine(line: string): void {
    const [id = ''] = line.split(' ', 1)
    const pending = this.#waiting.get(id)
    this.#waiting.delete(id)
    if (pending) pending(line.slice(id.length + 1))
    else this.#otherLines.push(line)
  }

  /** The output lines that are not the result of a scenario. */
  get otherLines(): readonly string[] {
    return this.#otherLines
  }

  /**
   * Runs a scenario and returns what the client observed.
   * @param bootstrap the address of a different broker
   */
  async run(scenario: string, name: string, bootstrap = ''): Promise<unknown> {
    if (this.#hasExited) throw new Error('the program has exited')
    const id = `${++this.#lastRequestId}`
    const pending = new Promise<string>((resolve) => this.#waiting.set(id, resolve))
    this.#child.stdin!.write(`${`${id} ${scenario} ${name} ${bootstrap}`.trimEnd()}\n`)
    const response = await pending
    if (response.startsWith('failed:')) throw new Error(`${scenario} ${response}`)
    return JSON.parse(response)
  }

  /** Kills the program. */
  kill(): Promise<void> {
    return kill(this.#child)
  }
}
