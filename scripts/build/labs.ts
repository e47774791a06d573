import { createRequire } from 'node:module'
import { resolve } from 'node:path'
import { compileFunction } from 'node:vm'
import { build } from 'esbuild'
import type { Chapter } from '../../src/tools/labs/lab.ts'

/** Loads the course, and returns the console's list of labs as JSON. */
export async function listLabs(root: string): Promise<string> {
  const entry = resolve(root, 'src/tools/labs/index.ts')
  const { outputFiles } = await build({
    entryPoints: [entry],
    bundle: true,
    write: false,
    platform: 'node',
    packages: 'external',
    define: { 'import.meta.url': JSON.stringify(import.meta.url) },
    logLevel: 'warning',
  })
  const course: { exports: { chapters: readonly Chapter[] } } = { exports: { chapters: [] } }
  compileFunction(outputFiles[0]!.text, ['module', 'require'])(course, createRequire(entry))
  const labs = course.exports.chapters.flatMap((chapter) => chapter.labs)
  return JSON.stringify(
    labs.map((lab) => ({ name: lab.name, title: lab.title, runsInBrowser: 'steps' in lab })),
  )
}
