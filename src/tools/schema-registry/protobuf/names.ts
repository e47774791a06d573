/** Joins a name to its scope, a package or message name that may be empty. */
export const inScope = (scope: string, name: string): string => (scope ? `${scope}.${name}` : name)

/** Returns the enclosing package or message of a full name, or '' at the top level. */
export const scopeOf = (fullName: string): string =>
  fullName.slice(0, Math.max(0, fullName.lastIndexOf('.')))

/** Returns the default JSON name of a field: `foo_bar` becomes `fooBar`. */
export const jsonNameOf = (name: string): string => joined(name.split('_'))

/** Returns the entry type name of a map field: `foo_bar` becomes `FooBarEntry`. */
export const entryName = (name: string): string => `${joined(['', ...name.split('_')])}Entry`

const joined = ([first, ...others]: string[]): string =>
  first + others.map((part) => part.charAt(0).toUpperCase() + part.slice(1)).join('')
