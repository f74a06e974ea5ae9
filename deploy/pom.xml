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
    <licences.skip>true</licences.skip>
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
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>libraries</id>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <phase>package</phase>
            <configuration>
              <includeScope>runtime</includeScope>
              <!-- The manifest names the jars. Without versions in the names, an operator can replace one. -->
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
                <exec errorproperty="ignored" executable="git" failifexecutionfails="false" outputproperty="commit">
                  <arg value="rev-parse" />
                  <arg value="--short=10" />
                  <arg value="HEAD" />
                </exec>
                <echo file="${distribution}/lib/RELEASE" message="${project.version} (${commit})" />
                <manifestclasspath jarfile="${distribution}/lib/tidemark.jar" property="libraries">
                  <classpath>
                    <sort>
                      <fileset dir="${distribution}/lib" includes="*.jar" />
                    </sort>
                  </classpath>
                </manifestclasspath>
                <jar basedir="${project.build.outputDirectory}" destfile="${distribution}/lib/tidemark.jar">
                  <manifest>
                    <attribute name="Main-Class" value="io.tidemark.node.Main" />
                    <attribute name="Class-Path" value="${libraries}" />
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
