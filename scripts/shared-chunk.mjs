import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { build } from 'esbuild'
import { loadedWith } from './import-graph.mjs'

/** Larger chunks cost more to read than to find. */
const SMALL_BYTES = 32 * 1024
const SHARED = 'samsa:shared'

/**
 * esbuild puts modules together only where the same entry points need them. So each `import()` in the sources
 * divides what `start` loads into more and smaller files, and each costs a millisecond. This has all that is
 * loaded later need the small ones, so that they become one file.
 *
 * @param options of the build, with one entry point
 * @param start what is to be loaded fast
 * @param largest up to how many bytes a file is put together with others
 * @returns a plugin for that build
 */
export async function sharedChunk(options, start, largest = SMALL_BYTES) {
  const { metafile } = await build({ ...options, write: false, metafile: true })
  const { outputs } = metafile
  const root = options.entryPoints[0].in
  const entries = Object.values(outputs).flatMap(({ entryPoint }) => entryPoint ?? [])
  const atStart = [...loadedWith(outputs, [start])].map((path) => outputs[path])
  const small = atStart.filter(
    ({ entryPoint, bytes }) => entryPoint === undefined && bytes < largest,
  )
  const modules = small.flatMap(({ inputs }) => Object.keys(inputs))
  const later = entries.filter((path) => {
    const isAtStart = path === root || atStart.some(({ entryPoint }) => entryPoint === path)
    return path.startsWith('src/') && !isAtStart
  })
  const absolute = (path) => join(options.absWorkingDir, path)
  const isShared = (path) => path.startsWith('src/') && !entries.includes(path)
  const imports = modules
    .filter(isShared)
    .map((path) => `import ${JSON.stringify(absolute(path))}\n`)
  return {
    name: 'shared-chunk',
    setup({ onResolve, onLoad }) {
      onResolve({ filter: /^samsa:shared$/ }, () => ({ path: SHARED, namespace: 'samsa' }))
      onLoad({ filter: /.*/, namespace: 'samsa' }, () => ({
        contents: imports.join(''),
        resolveDir: options.absWorkingDir,
      }))
      onLoad({ filter: /\.ts$/ }, ({ path }) => {
        if (!later.some((each) => absolute(each) === path)) return undefined
        return { contents: `${readFileSync(path, 'utf8')}\nimport '${SHARED}'\n`, loader: 'ts' }
      })
    },
  }
}
