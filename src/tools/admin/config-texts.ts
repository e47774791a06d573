/** Converts config values to the strings that Kafka expects. */
export const configTexts = (
  configs: Readonly<Record<string, string | number | boolean>> = {},
): ReadonlyMap<string, string> =>
  new Map(Object.entries(configs).map(([name, value]) => [name, String(value)]))
