import { useState } from 'preact/hooks'
import { type ConsoleLocation, linkTo } from '../location.ts'
import { filterQuery, linkedView, useReplacedLink } from '../topics/view-link.ts'
import type { RecordLocation } from './search-results.ts'

export type SearchForm = ReturnType<typeof useSearchForm>

/** Holds the topic list's search and its selected record, and stores them in the URL. */
export function useSearchForm(place: ConsoleLocation) {
  const linked = linkedView(place)
  const { topic } = place.query
  const [topics, setTopics] = useState(place.query.topics ?? '')
  const [conditions, setConditions] = useState(linked.conditions)
  const [deserializers, setDeserializers] = useState(linked.deserializers)
  const [columns, setColumns] = useState(linked.columns)
  const [times, setTimes] = useState(linked.times)
  const [selected, setSelected] = useState<RecordLocation | undefined>(
    topic && linked.selected ? { topic, ...linked.selected } : undefined,
  )
  useReplacedLink(
    linkTo(['topics'], {
      topics,
      ...filterQuery(conditions, deserializers, columns),
      from: times.fromMs,
      until: times.untilMs,
      topic: selected?.topic,
      record: selected && `${selected.partition}-${selected.offset}`,
    }),
  )
  /** The selected record may not be a result of the new search. */
  const deselecting =
    <T>(set: (value: T) => void) =>
    (value: T): void => {
      set(value)
      setSelected(undefined)
    }
  return {
    topics,
    conditions,
    deserializers,
    columns,
    times,
    selected,
    setTopics: deselecting<string>(setTopics),
    setConditions: deselecting<typeof conditions>(setConditions),
    setDeserializers,
    setColumns,
    setTimes: deselecting<typeof times>(setTimes),
    setSelected,
  }
}
