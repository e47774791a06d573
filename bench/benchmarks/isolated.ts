import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { promisify } from 'node:util'
import type { Benchmark } from '../support/benchmark.ts'
import { ENVIRONMENT } from '../support/brokers.ts'
import { median } from '../support/report.ts'
import { runRounds } from '../support/rounds.ts'
import { compileGo, pathWith } from './test.ts'

const run = promisify(execFile)
const BROKERS = 50

/** Compiles the Java program with the kit, and returns its class path. */
export async function compileJava(directory: string): Promise<string> {
  const list = join(directory, 'jars')
  await run('mvn', [
    '-q',
    '-B',
    '-f',
    'kits/java',
    'dependency:build-classpath',
    `-Dmdep.outputFile=${list}`,
  ])
  const classPath = [directory, readFileSync(list, 'utf8')].join(delimiter)
  const sources = ['-sourcepath', 'kits/java/src/main/java', 'bench/benchmarks/isolated/Kit.java']
  await run('javac', ['-d', directory, '-cp', classPath, ...sources])
  return classPath
}

/** Compares an isolated broker with a new process and with a reset, from each kit. */
export const isolated: Benchmark = async (options) => {
  const { amount, builds, directory } = options
  const count = `${amount(BROKERS, 2)}`
  const env = { ...ENVIRONMENT, PATH: pathWith(builds[0]!, directory), PYTHONPATH: 'kits/python' }
  const rowsOf = async ([command, ...args]: readonly string[]): Promise<number[][]> => {
    const { stdout } = await run(command!, [...args, count], { env })
    return stdout.match(/^\[.*/gm)!.map((line) => JSON.parse(line))
  }
  const kits = {
    Go: [await compileGo(directory, false), '-test.run=TestKit', '-tests'],
    Java: ['java', '-cp', await compileJava(directory), 'Kit'],
    Python: ['python3', '-B', 'bench/benchmarks/isolated/kit.py'],
  }
  await runRounds(builds.slice(0, 1), options, async () => {
    const figures: Record<string, number> = {}
    for (const [kit, command] of Object.entries(kits)) {
      const [first, ...later] = await rowsOf(command)
      if (kit === 'Go') figures['Go: first broker and its process, ms'] = first![0]!
      figures[`${kit}: further broker, ms`] = median(later.map(([ms]) => ms!))
      figures[`${kit}: keep-topics scope, ms`] = median(later.map(([, ms]) => ms!))
    }
    const [memory] = await rowsOf(['python3', '-B', 'bench/benchmarks/isolated/memory.py'])
    return { ...figures, [`${count} concurrent brokers, MB`]: memory![0]! }
  })
}
