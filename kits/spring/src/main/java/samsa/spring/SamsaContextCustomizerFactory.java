package samsa.spring;

import java.util.List;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import samsa.Samsa;

/** Adds a {@link Samsa} bean to each test context that has one embedded broker. */
public final class SamsaContextCustomizerFactory implements ContextCustomizerFactory {
  @Override
  public ContextCustomizer createContextCustomizer(
      Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
    return BrokerClasses.replace() ? new Customizer() : null;
  }

  /** All instances are equal, so that Spring can cache the contexts. */
  private record Customizer() implements ContextCustomizer {
    @Override
    public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration merged) {
      context.addBeanFactoryPostProcessor(Customizer::register);
    }

    private static void register(ConfigurableListableBeanFactory beans) {
      String[] brokers = beans.getBeanNamesForType(EmbeddedKafkaBroker.class, false, false);
      if (brokers.length != 1 || beans.getBeanNamesForType(Samsa.class, false, false).length > 0) return;
      var definition =
          new RootBeanDefinition(
              Samsa.class, () -> EmbeddedSamsa.of(beans.getBean(brokers[0], EmbeddedKafkaBroker.class)));
      definition.setLazyInit(true);
      // The broker bean stops the process, after the beans that use it.
      definition.setDestroyMethodName("");
      ((BeanDefinitionRegistry) beans).registerBeanDefinition(Samsa.class.getName(), definition);
    }
  }
}
