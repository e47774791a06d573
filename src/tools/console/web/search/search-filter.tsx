import { DeserializerSelects } from '../topics/deserializer-selects.tsx'
import { FilterForm } from '../topics/filter-form.tsx'
import { ColumnForm } from '../topics/record-columns.tsx'
import { ViewOptions } from '../topics/view-options.tsx'
import type { SearchForm } from './use-search-form.ts'

/** The filter row of the topic list. */
export function SearchFilter({ form }: { form: SearchForm }) {
  const { conditions, setConditions, deserializers, setDeserializers, columns } = form
  return (
    <FilterForm
      placeholder="Find records in these topics"
      conditions={conditions}
      onChange={setConditions}
    >
      <ViewOptions isInUse={Boolean(deserializers.key || deserializers.value || columns.length)}>
        <DeserializerSelects selected={deserializers} onChange={setDeserializers} />
        <ColumnForm columns={columns} onChange={form.setColumns} />
      </ViewOptions>
    </FilterForm>
  )
}
