import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { installRunners } from '../benchmarks/first.ts'
import { compileJava } from '../benchmarks/isolated.ts'
import { compileGo } from '../benchmarks/test.ts'

/** The steps that can download packages, by benchmark. */
const DOWNLOADS: Readonly<Record<string, (directory: string) => Promise<unknown>>> = {
  first: installRunners,
  defaults: (directory) => compileGo(directory, true),
  test: (directory) => compileGo(directory, true),
  isolated: async (directory) => {
    await compileGo(directory, false)
    await compileJava(directory)
  },
}

/** Fills the caches of npm, Go and Maven, so that the benchmarks can run without a network. */
export async function downloadPackages(benchmarks: readonly string[]): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'samsa-bench-'))
  try {
    for (const name of benchmarks) await DOWNLOADS[name]?.(directory)
  } finally {
    rmSync(directory, { recursive: true, force: true })
  }
}
