<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.tidemark</groupId>
    <artifactId>tidemark</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>deploy</artifactId>
  <description>Puts a node together and ships it.</description>

  <properties>
    <distribution>${project.build.directory}/tidemark</distribution>
    <merged>${project.build.directory}/merged.jar</merged>
    <licences.skip>true</licences.skip>
    <compatible.version>2.15.1</compatible.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.tidemark</groupId>
      <artifactId>client-gateway</artifactId>
    </dependency>
    <dependency>
      <groupId>io.tidemark</groupId>
      <artifactId>meta-group</artifactId>
    </dependency>
    <dependency>
      <groupId>io.tidemark</groupId>
      <artifactId>stream-group</artifactId>
    </dependency>
    <dependency>
      <groupId>io.tidemark</groupId>
      <artifactId>ratis-statemachine</artifactId>
    </dependency>
    <dependency>
      <groupId>io.tidemark</groupId>
      <artifactId>storage-rocks</artifactId>
    </dependency>
    <dependency>
      <groupId>org.rocksdb</groupId>
      <artifactId>rocksdbjni</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-common</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-server-api</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-server</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-client</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-proto</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-metrics-api</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-thirdparty-misc</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.logging.log4j</groupId>
      <artifactId>log4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.logging.log4j</groupId>
      <artifactId>log4j-core</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.logging.log4j</groupId>
      <artifactId>log4j-slf4j2-impl</artifactId>
    </dependency>
    <!-- For io.tidemark.prelink, which runs in the build and isn't shipped. -->
    <dependency>
      <groupId>org.ow2.asm</groupId>
      <artifactId>asm-commons</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-compile</id>
            <configuration>
              <!-- Writes the list of Log4j's plugins that takes the place of its own. -->
              <annotationProcessorPaths combine.children="append">
                <path>
                  <groupId>org.apache.logging.log4j</groupId>
                  <artifactId>log4j-core</artifactId>
                  <version>${log4j.version}</version>
                </path>
              </annotationProcessorPaths>
              <annotationProcessors>
                <annotationProcessor>org.apache.logging.log4j.core.config.plugins.processor.PluginProcessor</annotationProcessor>
              </annotationProcessors>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <!-- One jar: opening sixty takes a twentieth of a second of each start. -->
          <execution>
            <id>merged</id>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <outputFile>${merged}</outputFile>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet>
                <excludes>
                  <!-- Most of it are native libraries, of which a release keeps few. -->
                  <exclude>org.rocksdb:rocksdbjni</exclude>
                  <!-- Annotations for compilers. -->
                  <exclude>*:*annotations</exclude>
                  <exclude>*:jspecify</exclude>
                  <exclude>*:jsr305</exclude>
                </excludes>
              </artifactSet>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>io/tidemark/prelink/**</exclude>
                    <!-- What is true of one jar only. -->
                    <exclude>**/module-info.class</exclude>
                    <exclude>META-INF/**/MANIFEST.MF</exclude>
                    <exclude>META-INF/INDEX.LIST</exclude>
                    <exclude>META-INF/DEPENDENCIES</exclude>
                    <exclude>META-INF/*.SF</exclude>
                    <exclude>META-INF/*.?SA</exclude>
                  </excludes>
                </filter>
                <filter>
                  <!-- What Ratis' own transports need, and descriptions that would hide those of the libraries in use. -->
                  <artifact>org.apache.ratis:ratis-thirdparty-misc</artifact>
                  <excludes>
                    <exclude>**/io/grpc/**</exclude>
                    <exclude>**/io/netty/channel/**</exclude>
                    <exclude>**/io/netty/handler/**</exclude>
                    <exclude>**/gson/**</exclude>
                    <exclude>META-INF/maven/**</exclude>
                    <exclude>META-INF/native*/**</exclude>
                    <exclude>META-INF/proguard/**</exclude>
                    <exclude>META-INF/services/**</exclude>
                    <exclude>google/**</exclude>
                  </excludes>
                </filter>
                <filter>
                  <!-- Its provider for Java's cryptography isn't used. -->
                  <artifact>org.bouncycastle:*</artifact>
                  <excludes>
                    <exclude>**/jcajce/**</exclude>
                    <exclude>**/jce/**</exclude>
                    <exclude>**/pqc/**</exclude>
                    <exclude>META-INF/services/**</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>*:log4j-core</artifact>
                  <excludes>
                    <exclude>**/Log4j2Plugins.dat</exclude>
                  </excludes>
                </filter>
              </filters>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                  <manifestEntries>
                    <Multi-Release>true</Multi-Release>
                  </manifestEntries>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer" />
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/LICENSE</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/LICENSE.txt</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/NOTICE</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/NOTICE.txt</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/io.netty.versions.properties</resource>
                </transformer>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>rocksdb</id>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <phase>package</phase>
            <configuration>
              <includeArtifactIds>rocksdbjni</includeArtifactIds>
              <stripVersion>true</stripVersion>
              <outputDirectory>${distribution}/lib</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>native-library</id>
            <goals>
              <goal>unpack-dependencies</goal>
            </goals>
            <phase>package</phase>
            <configuration>
              <includeArtifactIds>rocksdbjni</includeArtifactIds>
              <includes>librocksdbjni-linux64.so,librocksdbjni-linux-aarch64.so</includes>
              <outputDirectory>${distribution}/lib/native</outputDirectory>
              <!-- Its mark of having unpacked outlives a distribution that was deleted. -->
              <overWriteReleases>true</overWriteReleases>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>license-maven-plugin</artifactId>
        <version>2.7.1</version>
        <executions>
          <!-- Only for releases: deploy/release turns it on. -->
          <execution>
            <id>licences</id>
            <goals>
              <goal>add-third-party</goal>
            </goals>
            <phase>package</phase>
            <configuration>
              <skipAddThirdParty>${licences.skip}</skipAddThirdParty>
              <includedScopes>compile,runtime</includedScopes>
              <excludedGroups>io\.tidemark</excludedGroups>
              <outputDirectory>${distribution}</outputDirectory>
              <thirdPartyFilename>THIRD-PARTY</thirdPartyFilename>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <!-- A node may be running out of the last build's jars: they are replaced, not overwritten. -->
          <execution>
            <id>former-libraries</id>
            <goals>
              <goal>run</goal>
            </goals>
            <phase>prepare-package</phase>
            <configuration>
              <target>
                <delete>
                  <fileset dir="${distribution}" erroronmissingdir="false" includes="lib/*.jar" />
                </delete>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>launcher</id>
            <goals>
              <goal>run</goal>
            </goals>
            <phase>package</phase>
            <configuration>
              <target>
                <copy overwrite="true" todir="${distribution}">
                  <fileset dir="src/main/dist" excludes="bin/nats-server" />
                </copy>
                <chmod dir="${distribution}/bin" includes="*" perm="755" />
                <symlink link="${distribution}/bin/nats-server" overwrite="true" resource="tidemark" />
                <echo file="${distribution}/lib/VERSION" message="${compatible.version}" />
                <exec errorproperty="ignored" executable="git" failifexecutionfails="false" outputproperty="commit">
                  <arg value="rev-parse" />
                  <arg value="--short=10" />
                  <arg value="HEAD" />
                </exec>
                <echo file="${distribution}/lib/RELEASE" message="${project.version} (${commit})" />
                <java classname="io.tidemark.prelink.Prelink" classpathref="maven.compile.classpath" failonerror="true" fork="true">
                  <arg value="${merged}" />
                  <arg value="${distribution}/lib/tidemark.jar" />
                </java>
                <!-- Nothing but a manifest: the JVM opens the jar that it is started with twice. -->
                <jar destfile="${distribution}/lib/start.jar">
                  <manifest>
                    <attribute name="Main-Class" value="io.tidemark.node.Main" />
                    <attribute name="Class-Path" value="tidemark.jar rocksdbjni.jar" />
                    <!-- For Netty's buffers. As flags, they would keep the JVM from using its archived modules. -->
                    <attribute name="Add-Opens" value="java.base/java.nio java.base/jdk.internal.misc" />
                  </manifest>
                </jar>
                <exec executable="${distribution}/bin/tidemark-prepare" failonerror="true">
                  <env key="JAVA_HOME" value="${java.home}" />
                </exec>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
