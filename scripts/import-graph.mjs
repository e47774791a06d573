/**
 * These files and all that they import, directly or not, other than by `import()`.
 *
 * @param graph `inputs` or `outputs` of esbuild's metafile; what isn't in it is external, and left out
 * @param except files that don't count as imported
 * @returns their paths
 */
export function withImports(graph, paths, except = []) {
  const reached = new Set()
  const visit = (each) => {
    if (reached.has(each)) return
    reached.add(each)
    for (const { kind, path } of graph[each].imports) {
      if (kind === 'import-statement' && path in graph && !except.includes(path)) visit(path)
    }
  }
  for (const path of paths) visit(path)
  return reached
}

/** The paths of the outputs that are loaded with those of these entry points. */
export function loadedWith(outputs, entryPoints) {
  const entries = Object.keys(outputs).filter((path) =>
    entryPoints.includes(outputs[path].entryPoint),
  )
  return withImports(outputs, entries)
}
