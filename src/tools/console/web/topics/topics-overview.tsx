import { useDialog } from '../components/dialog.tsx'
import { SearchField } from '../components/form.tsx'
import type { ConsoleLocation } from '../location.ts'
import { RecordSearch } from '../search/record-search.tsx'
import { SearchFilter } from '../search/search-filter.tsx'
import { SearchTimes } from '../search/search-times.tsx'
import { useSearchForm } from '../search/use-search-form.ts'
import { CreateTopic } from './create-topic.tsx'
import { TopicList } from './topic-list.tsx'

/** Lists the topics or, with a filter, their matching records. */
export function TopicsOverview({ place, kafka }: { place: ConsoleLocation; kafka: string }) {
  const form = useSearchForm(place)
  const open = useDialog()
  return (
    <>
      <div class="tools">
        <h1>Topics</h1>
        <SearchField
          label="Find topics"
          placeholder="Find topics by name"
          value={form.topics}
          onValue={form.setTopics}
        />
        {form.conditions.length > 0 && <SearchTimes times={form.times} onChange={form.setTimes} />}
        <button
          type="button"
          class="main"
          onClick={() => open((close) => <CreateTopic onClose={close} />)}
        >
          New topic
        </button>
      </div>
      <SearchFilter form={form} />
      {form.conditions.length > 0 ? (
        <RecordSearch form={form} kafka={kafka} />
      ) : (
        <TopicList search={form.topics} />
      )}
    </>
  )
}
