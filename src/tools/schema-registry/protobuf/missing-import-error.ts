/** Neither a reference nor a built-in file has the path that a schema imports. */
export class MissingImportError extends SyntaxError {
  readonly path: string

  constructor(path: string) {
    super(`no reference matches the import "${path}"`)
    this.path = path
  }
}
