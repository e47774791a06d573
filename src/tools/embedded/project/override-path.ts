/** Returns the path of the file that overrides a project file, or undefined if the name has no YAML extension. */
export function overridePathOf(path: string): string | undefined {
  const override = path.replace(/\.ya?ml$/, '.override$&')
  return override === path ? undefined : override
}
